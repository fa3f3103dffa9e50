package live

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/client-go/rest"

	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/kafka"
	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/workload"
)

// Choice says which Kafka cluster the user means.
type Choice struct {
	// Name is NAME or NAMESPACE/NAME, or empty.
	Name string
	// Preferred, if set, and then Namespace decide among several clusters. They do not exclude the only
	// one, because the namespace may be that of a client.
	Preferred func(*Cluster) bool
	Namespace string
}

// Choose finds one Kafka cluster. It fails rather than guess.
func Choose(ctx context.Context, config *rest.Config, recogniser workload.Recogniser, choice Choice) (*Cluster, error) {
	namespace, _, qualified := strings.Cut(choice.Name, "/")
	if !qualified {
		namespace = ""
	}
	all, err := Find(ctx, config, recogniser, namespace)
	if err != nil && isForbidden(err) && !qualified {
		if choice.Namespace != "" {
			if all, _ = Find(ctx, config, recogniser, choice.Namespace); len(all) > 0 {
				return choice.among(all)
			}
		}
		err = fmt.Errorf("%w; to search only one namespace, pass --cluster NAMESPACE/NAME", err)
	}
	if err != nil {
		return nil, ExplainForbidden(err)
	}
	return choice.among(all)
}

func (choice Choice) among(all []*Cluster) (*Cluster, error) {
	keep := func(clusters []*Cluster, fits func(*Cluster) bool) []*Cluster {
		return slices.DeleteFunc(slices.Clone(clusters), func(c *Cluster) bool { return !fits(c) })
	}
	candidates := keep(all, func(c *Cluster) bool { return choice.Name == "" || c.Matches(choice.Name) })
	if namespace, name, _ := strings.Cut(choice.Name, "/"); len(candidates) == 0 && namespace == name {
		// By default, the Roles controller names a cluster after its namespace.
		candidates = keep(all, func(c *Cluster) bool { return c.Namespace == namespace })
	}
	for _, fits := range []func(*Cluster) bool{choice.Preferred, func(c *Cluster) bool { return c.Namespace == choice.Namespace }} {
		if fits != nil && slices.ContainsFunc(candidates, fits) {
			candidates = keep(candidates, fits)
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

func names(clusters []*Cluster) string {
	all := make([]string, len(clusters))
	for i, one := range clusters {
		all[i] = one.String()
	}
	return strings.Join(all, ", ")
}

// Authorization merges the authorizer config of the brokers. What one of them allows counts as
// allowed, because a client may reach any of them.
func (c *Cluster) Authorization() pods.Authorization {
	merged := pods.Authorization{Proxied: true}
	for _, broker := range c.Brokers {
		one := broker.Authorization
		merged.SuperUsers, merged.Unseen = append(merged.SuperUsers, one.SuperUsers...), append(merged.Unseen, one.Unseen...)
		merged.AllowIfNone = merged.AllowIfNone || one.AllowIfNone
		merged.Proxied = merged.Proxied && one.Proxied
		if one.Undecided != nil {
			merged.Undecided = fmt.Errorf("%s: %w", broker.Object, one.Undecided)
		}
	}
	slices.Sort(merged.SuperUsers)
	merged.SuperUsers = slices.Compact(merged.SuperUsers)
	return merged
}

// Outdated returns the authorizer properties that a running broker sets although no pod's config
// does, as after editing a ConfigMap without a restart. A changed value cannot be detected.
func (c *Cluster) Outdated(ctx context.Context, client *kafka.Client) []string {
	ctx, cancel := context.WithTimeout(ctx, kube.RequestTimeout)
	defer cancel()
	// A client that may not read the broker's config has only the pods to go by.
	set, _ := client.Set(ctx, kafka.SuperUsersProperty, kafka.AllowIfNoneProperty)
	return slices.DeleteFunc(set, func(property string) bool {
		return slices.ContainsFunc(c.Brokers, func(broker *Broker) bool {
			_, configured := broker.Process.Property(property)
			return configured
		})
	})
}
