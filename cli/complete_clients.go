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

	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/internal/kube/objectref"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// clientLookupTimeout is how long a shell waits for the names of clients.
const clientLookupTimeout = 2 * time.Second

// completeClients adds the completion of workloads and service accounts to the commands that take a client.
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

// clientNames returns the clients in the command's files, or else in the cluster. It reports no errors,
// which would garble the prompt.
func clientNames(a *app.App, command *cobra.Command, files []string, typed string) []string {
	flags := command.Flags()
	if named, ok := flags.Lookup("filename").Value.(pflag.SliceValue); ok {
		files = append(files, named.GetSlice()...)
	}
	files = slices.DeleteFunc(append(files, a.ContextFiles...), func(name string) bool { return name == app.StandardInput })
	a.Stderr = &app.Screen{Writer: io.Discard}
	ctx, cancel := context.WithTimeout(command.Context(), clientLookupTimeout)
	defer cancel()
	// A credential plugin or a pipe may block regardless of ctx.
	objects, _ := app.Interruptible(ctx, func() ([]verdict.Object, error) {
		if len(files) > 0 {
			return objectsInFiles(ctx, a, files), nil
		}
		cluster := kube.Cluster{Kubeconfig: flags.Lookup("kubeconfig").Value.String(), Context: flags.Lookup("kube-context").Value.String()}
		config, err := cluster.Config()
		if err != nil || strings.HasPrefix(typed, ".") || strings.HasPrefix(typed, "/") {
			return nil, err
		}
		if config.ExecProvider != nil {
			config.ExecProvider.StdinUnavailable = true
		}
		scope := objectref.Scope(typed, a.Namespace)
		scope.Namespace = cmp.Or(scope.Namespace, cluster.Namespace())
		return objectref.List(ctx, config, scope), nil
	})
	return objectref.Complete(typed, a.Namespace, objects)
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
