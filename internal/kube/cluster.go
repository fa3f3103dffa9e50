package kube

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
)

// Cluster says which cluster is meant.
type Cluster struct {
	// Kubeconfig is the file that says how to reach it. Empty stands for $KUBECONFIG,
	// ~/.kube/config or the service account of a pod.
	Kubeconfig string
	// Context is one of those that the file has; empty is the current one.
	Context string
}

// Config says how to reach the cluster.
func (c Cluster) Config() (*rest.Config, error) {
	overrides := &clientcmd.ConfigOverrides{CurrentContext: c.Context}
	config, err := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(c.rules(), overrides).ClientConfig()
	if known := c.Contexts(); err != nil && c.Context != "" && known != nil && !slices.Contains(known, c.Context) {
		return nil, fmt.Errorf("there is no context %q in the kubeconfig; it has %s", c.Context, strings.Join(known, ", "))
	}
	if clientcmd.IsEmptyConfig(err) {
		return nil, errors.New("no cluster is known: run inside a pod, or name a kubeconfig with --kubeconfig or $KUBECONFIG")
	}
	if err != nil {
		return nil, fmt.Errorf("reading the kubeconfig: %w", err)
	}
	return config, nil
}

// Contexts are the names of those that the kubeconfig has, sorted; none where it cannot be read.
func (c Cluster) Contexts() []string {
	read, err := c.rules().Load()
	if err != nil {
		return nil
	}
	return slices.Sorted(maps.Keys(read.Contexts))
}

func (c Cluster) rules() *clientcmd.ClientConfigLoadingRules {
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	rules.ExplicitPath = c.Kubeconfig
	return rules
}
