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

// Cluster selects a Kubernetes cluster.
type Cluster struct {
	// Kubeconfig is the path to the kubeconfig file. If it is empty, $KUBECONFIG, ~/.kube/config or
	// the in-cluster config is used.
	Kubeconfig string
	// Context is the kubeconfig context. Empty means the current context.
	Context string
}

// Config returns the client configuration for the cluster.
func (c Cluster) Config() (*rest.Config, error) {
	overrides := &clientcmd.ConfigOverrides{CurrentContext: c.Context}
	config, err := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(c.rules(), overrides).ClientConfig()
	if known := c.Contexts(); err != nil && c.Context != "" && known != nil && !slices.Contains(known, c.Context) {
		return nil, fmt.Errorf("context %q not found in the kubeconfig; available contexts: %s", c.Context, strings.Join(known, ", "))
	}
	if clientcmd.IsEmptyConfig(err) {
		return nil, errors.New("no cluster configured: set --kubeconfig or $KUBECONFIG, or run inside a pod")
	}
	if err != nil {
		return nil, fmt.Errorf("reading the kubeconfig: %w", err)
	}
	return config, nil
}

// Namespace returns the namespace that kubectl would use without --namespace, or "" if there is no kubeconfig.
func (c Cluster) Namespace() string {
	namespace, _, _ := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(c.rules(), &clientcmd.ConfigOverrides{CurrentContext: c.Context}).Namespace()
	return namespace
}

// Contexts returns the sorted context names in the kubeconfig, or nil if it cannot be read.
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
