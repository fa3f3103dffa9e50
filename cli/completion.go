package cli

import (
	"cmp"
	"context"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/internal/kube/objectref"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// lookUp returns what find returns within two seconds. It reports no errors, which would garble the prompt.
func lookUp[T any](command *cobra.Command, find func(context.Context) []T) []T {
	ctx, cancel := context.WithTimeout(command.Context(), 2*time.Second)
	defer cancel()
	// A credential plugin or a pipe may block regardless of ctx.
	found, _ := app.Interruptible(ctx, func() ([]T, error) { return find(ctx), nil })
	return found
}

// lookUpInCluster is lookUp for the cluster that the command's flags select.
func lookUpInCluster[T any](command *cobra.Command, find func(context.Context, *rest.Config) []T) []T {
	return lookUp(command, func(ctx context.Context) []T {
		config, err := selectedCluster(command).Config()
		if err != nil {
			return nil
		}
		if config.ExecProvider != nil {
			config.ExecProvider.StdinUnavailable = true
		}
		return find(ctx, config)
	})
}

func completeNamespaces(command *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
	return lookUpInCluster(command, func(ctx context.Context, config *rest.Config) (names []string) {
		list := &metav1.PartialObjectMetadataList{}
		list.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("NamespaceList"))
		if reader, err := kube.NewClient(config); err == nil && reader.List(ctx, list) == nil {
			for i := range list.Items {
				names = append(names, list.Items[i].Name)
			}
		}
		return names
	}), cobra.ShellCompDirectiveNoFileComp
}

// completeClients adds the completion of workloads and service accounts to the commands that take one.
func completeClients(a *app.App, command *cobra.Command) {
	clients := func(command *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
		return clientNames(a, command, nil, typed), cobra.ShellCompDirectiveNoFileComp
	}
	if command.Flags().Lookup("as") != nil {
		_ = command.RegisterFlagCompletionFunc("as", clients)
	}
	own := command.ValidArgsFunction
	switch command.Name() {
	case "can-connect", "principal":
		command.ValidArgsFunction = func(command *cobra.Command, arguments []string, typed string) ([]string, cobra.ShellCompDirective) {
			files := slices.DeleteFunc(slices.Clone(arguments), func(name string) bool { _, err := os.Stat(name); return err != nil })
			if command.Name() == "can-connect" && len(files) < len(arguments) {
				return nil, cobra.ShellCompDirectiveNoFileComp // an address
			}
			if names := clientNames(a, command, files, typed); len(names) > 0 {
				return names, cobra.ShellCompDirectiveNoFileComp
			}
			return app.CompleteManifests(command, arguments, typed)
		}
	case "restart":
		command.ValidArgsFunction = func(command *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
			namespace := ""
			if several, _ := command.Flags().GetStringSlice("namespace"); len(several) > 0 {
				namespace = several[0]
			}
			sets := slices.DeleteFunc(objectsInCluster(command, typed, namespace), func(object verdict.Object) bool { return object.Kind != "StatefulSet" })
			return objectref.Complete(typed, namespace, sets), cobra.ShellCompDirectiveNoFileComp
		}
	case "can-i", "grant":
		command.ValidArgsFunction = func(command *cobra.Command, arguments []string, typed string) ([]string, cobra.ShellCompDirective) {
			words, directive := own(command, arguments, typed)
			if slices.Equal(arguments, []string{"run"}) {
				words = slices.DeleteFunc(clientNames(a, command, nil, typed), func(name string) bool {
					client, _ := objectref.Parse(name, "")
					return !client.IsWorkload()
				})
			}
			return words, directive
		}
	}
	for _, child := range command.Commands() {
		completeClients(a, child)
	}
}

// clientNames returns the clients in the command's files, or else in the cluster.
func clientNames(a *app.App, command *cobra.Command, files []string, typed string) []string {
	if named, ok := command.Flags().Lookup("filename").Value.(pflag.SliceValue); ok {
		files = append(files, named.GetSlice()...)
	}
	files = slices.DeleteFunc(append(files, a.ContextFiles...), func(name string) bool { return name == app.StandardInput })
	if len(files) == 0 {
		return objectref.Complete(typed, a.Namespace, objectsInCluster(command, typed, a.Namespace))
	}
	a.Stderr = &app.Screen{Writer: io.Discard}
	return objectref.Complete(typed, a.Namespace, lookUp(command, func(ctx context.Context) []verdict.Object { return objectsInFiles(ctx, a, files) }))
}

// objectsInCluster returns the workloads and service accounts that may complete typed.
func objectsInCluster(command *cobra.Command, typed, namespace string) []verdict.Object {
	if strings.HasPrefix(typed, ".") || strings.HasPrefix(typed, "/") {
		return nil // a path
	}
	return lookUpInCluster(command, func(ctx context.Context, config *rest.Config) []verdict.Object {
		scope := objectref.Scope(typed, namespace)
		scope.Namespace = cmp.Or(scope.Namespace, selectedCluster(command).Namespace())
		return objectref.List(ctx, config, scope)
	})
}

func objectsInFiles(ctx context.Context, a *app.App, files []string) (all []verdict.Object) {
	for _, in := range a.Inputs(files) {
		file, err := a.Read(ctx, in)
		if err != nil {
			continue
		}
		for doc, err := range document.ReadObjects(file, nil) {
			if err != nil {
				continue
			}
			for root := range workload.Objects(doc.Root) {
				object := workload.Identify(root)
				object.Namespace = cmp.Or(object.Namespace, a.Namespace)
				all = append(all, object)
			}
		}
	}
	return all
}
