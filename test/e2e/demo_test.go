package e2e

// Proves: internal/demo/incluster cli/cluster/demo.go docs/tutorial.md

import (
	"context"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
)

var provesDemo = flag.Bool("demo", false, "enables TestDemoCluster and TestTutorial, which must run alone")

const tutorial = root + "/docs/tutorial.md"

// imageFlags selects the test cluster's image of Sluice.
func imageFlags() string {
	repository, tag := image()
	return " --set image.repository=" + repository + " --set image.tag=" + tag
}

// startTutorial runs the tutorial's block that starts Kafka, with more flags for sluice install.
func startTutorial(t *testing.T, flags ...string) {
	t.Helper()
	reserveExample(t, "--set", "rbacSync.enabled=true")
	install := installExample + imageFlags()
	if len(flags) > 0 {
		install += " '" + strings.Join(flags, "' '") + "'"
	}
	succeeds(t, strings.Replace(documented(t, tutorial, "allow-controller"), "sluice install -f values.yaml", install, 1), "yes: "+checkoutPrincipal)
}

func TestTutorial(t *testing.T) {
	if !*provesDemo {
		t.Skip("run it with make e2e-demo")
	}
	startTutorial(t)
	fails(t, documented(t, tutorial, "order 0"), "AuthorizationException")
	if output := succeeds(t, documented(t, tutorial, "order 1"), "order 1\n"); strings.Contains(output, "order 0") {
		t.Error("the record of reports was written")
	}
}

// snapshot lists every object in the cluster with its UID and generation, and every ConfigMap's
// settings. It leaves out the kinds that change on their own.
func snapshot(ctx context.Context) ([]string, error) {
	output, err := attemptScript(ctx, `kinds=$(kubectl api-resources --verbs list -o name | grep -Ev '^(events|leases|componentstatuses|endpoint)' | paste -sd,)
kubectl get "$kinds" -A --no-headers -o 'custom-columns=A:.kind,B:.metadata.namespace,C:.metadata.name,D:.metadata.uid,E:.metadata.generation' 2>/dev/null | tr -s ' '
kubectl get configmaps -A -o 'jsonpath={.items[*].data.settings\.yaml}'`)
	if err != nil {
		return nil, fmt.Errorf("%w: %s", err, output)
	}
	return strings.Split(output, "\n"), nil
}

// unchangedBy checks that the cluster is the same after do as before it.
func unchangedBy(t *testing.T, do func()) {
	t.Helper()
	before, err := snapshot(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	do()
	eventually(t, "the cluster is as it was", func(ctx context.Context) error {
		after, err := snapshot(ctx)
		if err != nil {
			return err
		}
		without := func(all, other []string) []string {
			return slices.DeleteFunc(slices.Clone(all), func(line string) bool { return slices.Contains(other, line) })
		}
		if lost, gained := without(before, after), without(after, before); len(lost)+len(gained) > 0 {
			return fmt.Errorf("lost %q, gained %q", lost, gained)
		}
		return nil
	})
}

func TestDemoCluster(t *testing.T) {
	if !*provesDemo {
		t.Skip("run it with make e2e-demo")
	}
	const cleanup = "sluice demo cluster --cleanup --yes"
	story := []string{`accepted: "order 1 from checkout"`, "denied: TopicAuthorizationException", `accepted: "order 2 from reports"`, `read: ["order 1 from checkout" "order 2 from reports"`}
	t.Cleanup(func() {
		if output, err := attemptScript(context.Background(), cleanup); err != nil {
			t.Errorf("%v: %s", err, output)
		}
	})

	t.Run("without consent or permission", func(t *testing.T) {
		unchangedBy(t, func() {
			fails(t, "echo y | sluice demo cluster"+imageFlags(), "The demo will create", "nothing was changed", "--yes")
			fails(t, `config=$(mktemp); trap 'rm "$config"' EXIT
kubectl config view --raw --minify >"$config"
kubectl --kubeconfig "$config" config set "users.$(kubectl config view --minify -o 'jsonpath={.users[0].name}').act-as" developer
sluice demo cluster --yes --kubeconfig "$config"`, "cluster-admin")
			succeeds(t, cleanup, "nothing to remove")
		})
	})

	t.Run("a namespace that is not the demo's", func(t *testing.T) {
		succeeds(t, "kubectl create namespace sluice-demo")
		defer succeeds(t, "kubectl delete namespace sluice-demo")
		fails(t, "sluice demo cluster --yes"+imageFlags(), "the demo did not create it")
		succeeds(t, cleanup, "nothing to remove")
	})

	t.Run("after a failed run", func(t *testing.T) {
		unchangedBy(t, func() {
			fails(t, "sluice demo cluster --yes --set image.repository=missing,image.tag=none,image.pullPolicy=Never", "cannot pull the image", "--cleanup")
			succeeds(t, "sluice demo cluster --yes"+imageFlags(), append([]string{"remove the previous demo"}, story...)...)
			succeeds(t, "sluice who-can write topic orders --live --cluster sluice-demo/kafka", "ns/sluice-demo/sa/checkout")
			succeeds(t, cleanup)
		})
	})

	t.Run("alongside an installation that denies by default", func(t *testing.T) {
		reserveExample(t, "--set", "rbacSync.enabled=true")
		succeeds(t, "kubectl apply -f namespaces.yaml\n"+installExample+imageFlags()+" --set rbacSync.enabled=true,settings.actions.default=deny --wait 5m\n"+
			"kubectl wait -n sluice-system deploy --all --for condition=Available --timeout 5m\n"+
			"until kubectl get secret -n kafka sluice-identity; do sleep 1; done")
		unchangedBy(t, func() {
			// The demo takes its image from the installation.
			succeeds(t, "sluice demo cluster --yes", append([]string{"Your installation sluice is not changed"}, story...)...)
			succeeds(t, cleanup)
		})
	})
}
