package cli

import (
	"context"
	"slices"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/sluice-dev/sluice/internal/kube"
)

// coverAllNamespaces lists the commands for which no -n means all namespaces.
var coverAllNamespaces = []string{"audit", "can-connect", "plan", "restart"}

// addNamespaceConventions adds kubectl's -A and the completion of -n.
func addNamespaceConventions(command *cobra.Command) {
	if command.Flags().Lookup("namespace") == nil {
		return
	}
	_ = command.RegisterFlagCompletionFunc("namespace", completeNamespaces)
	if slices.Contains(coverAllNamespaces, command.Name()) {
		command.Flags().BoolP("all-namespaces", "A", false, "include all namespaces, which is also the default")
		command.MarkFlagsMutuallyExclusive("namespace", "all-namespaces")
	}
}

// completeNamespaces offers nothing if the cluster is slow or denies the list, because the user is typing.
func completeNamespaces(command *cobra.Command, _ []string, _ string) (names []string, _ cobra.ShellCompDirective) {
	const timeout = 2 * time.Second
	ctx, cancel := context.WithTimeout(command.Context(), timeout)
	defer cancel()
	config, err := selectedCluster(command).Config()
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	config.Timeout = timeout
	list := &metav1.PartialObjectMetadataList{}
	list.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("NamespaceList"))
	if reader, err := kube.NewClient(config); err == nil && reader.List(ctx, list) == nil {
		for i := range list.Items {
			names = append(names, list.Items[i].Name)
		}
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}
