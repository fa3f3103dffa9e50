package live

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"k8s.io/client-go/rest"

	"github.com/sluice-dev/sluice/internal/kafka"
	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/settings"
)

// Choice says which Kafka cluster the user means.
type Choice struct {
	// Name is NAME or NAMESPACE/NAME, or empty.
	Name string
	// Preferred, if set, and then Namespace decide among several clusters. They do not exclude the only
	// one, because the namespace may be that of a client.
	Preferred func(*inventory.Cluster) bool
	Namespace string
}

// Choose finds one Kafka cluster. It fails rather than guess.
func Choose(ctx context.Context, config *rest.Config, s settings.Settings, choice Choice) (*Cluster, error) {
	namespace := inventory.ParseCluster(choice.Name).Namespace
	all, err := find(ctx, config, s, namespace)
	if err != nil && isForbidden(err) && namespace == "" {
		err = fmt.Errorf("%w; to search only one namespace, pass --cluster NAMESPACE/NAME", err)
		if choice.Namespace != "" {
			if own, failed := find(ctx, config, s, choice.Namespace); failed == nil && len(own.Clusters) > 0 {
				all, err = own, nil
			}
		}
	}
	if err != nil {
		return nil, ExplainForbidden(err)
	}
	chosen, err := choice.among(all)
	if err != nil {
		return nil, err
	}
	return withPods(config, chosen), nil
}

func (choice Choice) among(inv *inventory.Inventory) (*inventory.Cluster, error) {
	all, candidates := inv.Clusters, inv.Select(choice.Name)
	for _, fits := range []func(*inventory.Cluster) bool{choice.Preferred, func(c *inventory.Cluster) bool { return c.Namespace == choice.Namespace }} {
		if fits != nil && slices.ContainsFunc(candidates, fits) {
			candidates = slices.DeleteFunc(candidates, func(c *inventory.Cluster) bool { return !fits(c) })
		}
	}
	switch {
	case len(candidates) == 1:
		return candidates[0], nil
	case len(candidates) > 1:
		return nil, fmt.Errorf("found several Kafka clusters (%s); select one with --cluster", names(candidates))
	case len(all) > 0:
		return nil, fmt.Errorf("--cluster: Kafka cluster %s has no broker pods; found %s", choice.Name, names(all))
	case choice.Name != "":
		return nil, fmt.Errorf("--cluster: Kafka cluster %s has no broker pods; check the name and --kube-context", choice.Name)
	default:
		return nil, errors.New("found no Kafka broker pods; check --kube-context, or use --bootstrap for brokers outside Kubernetes")
	}
}

func names(clusters []*inventory.Cluster) string {
	return strs.Join(clusters, ", ", (*inventory.Cluster).String)
}

// Outdated returns the authorizer properties that a running broker sets although no pod's config
// does, as after editing a ConfigMap without a restart. A changed value cannot be detected.
func (c *Cluster) Outdated(ctx context.Context, client *kafka.Client) []string {
	ctx, cancel := context.WithTimeout(ctx, kube.RequestTimeout)
	defer cancel()
	// A client that may not read the broker's config has only the pods to go by.
	set, _ := client.Set(ctx, kafka.SuperUsersProperty, kafka.AllowIfNoneProperty)
	return slices.DeleteFunc(set, func(property string) bool {
		return slices.ContainsFunc(c.Pods, func(broker *Broker) bool {
			_, configured := broker.Process.Property(property)
			return configured
		})
	})
}
