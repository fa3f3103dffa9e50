package apiserver

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/discovery"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const root = "../.."

// installationBlocks returns the shell blocks of the install guide's main section.
func installationBlocks(t *testing.T) []string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, "docs", "install.md"))
	if err != nil {
		t.Fatal(err)
	}
	_, section, ok := strings.Cut(string(text), "\n## Install the webhook\n")
	section, _, ends := strings.Cut(section, "\n## ")
	if !ok || !ends {
		t.Fatal("docs/install.md has no section \"Install the webhook\"")
	}
	var blocks []string
	for _, match := range regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(section, -1) {
		blocks = append(blocks, match[1])
	}
	if len(blocks) != 2 {
		t.Fatalf("the section has %d blocks of commands", len(blocks))
	}
	return blocks
}

// shell runs a script in the repository's root, as a user would.
func shell(t *testing.T, lines string) string {
	t.Helper()
	programs := t.TempDir()
	helm := helmProgram(t, helm3)
	if err := os.Symlink(helm, filepath.Join(programs, "helm")); err != nil {
		t.Fatal(err)
	}
	command := exec.CommandContext(t.Context(), "sh", "-e", "-x", "-c", lines)
	command.Dir = root
	command.Env = append(os.Environ(), "PATH="+programs+":"+os.Getenv("PATH"), "KUBECONFIG="+adminConfig(t),
		"HELM_CACHE_HOME="+programs, "HELM_CONFIG_HOME="+programs, "HELM_DATA_HOME="+programs, "MAKEFLAGS=")
	output, err := command.CombinedOutput()
	if err != nil {
		t.Fatalf("%v:\n%s", err, output)
	}
	return string(output)
}

// remaining lists the objects with the installation's label. It skips kinds that rely on garbage
// collection, which does not run here.
func remaining(t *testing.T) (left []string) {
	t.Helper()
	asking, err := discovery.NewDiscoveryClientForConfig(plane.config)
	if err != nil {
		t.Fatal(err)
	}
	lists, err := asking.ServerPreferredResources()
	if err != nil {
		t.Fatal(err)
	}
	for _, list := range lists {
		for _, resource := range list.APIResources {
			if !slices.Contains(resource.Verbs, "list") || slices.Contains([]string{"Secret", "Pod", "ReplicaSet"}, resource.Kind) {
				continue
			}
			var objects metav1.PartialObjectMetadataList
			objects.APIVersion, objects.Kind = list.GroupVersion, resource.Kind+"List"
			if err := plane.client.List(t.Context(), &objects, client.MatchingLabels{"app.kubernetes.io/part-of": "sluice"}); err != nil {
				t.Fatal(err)
			}
			for _, object := range objects.Items {
				left = append(left, resource.Kind+" "+object.Namespace+"/"+object.Name)
			}
		}
	}
	return left
}

// nothingLeft waits until an installation is gone.
func nothingLeft(t *testing.T) {
	t.Helper()
	eventually(t, "the end of all objects", func(context.Context) error {
		if left := remaining(t); len(left) > 0 {
			return fmt.Errorf("left are %q", left)
		}
		return nil
	})
}

// Each documented way to install runs verbatim on an empty cluster. Uninstalling must then remove
// everything.
func TestInstallGuideOnAFreshCluster(t *testing.T) {
	blocks := installationBlocks(t)
	t.Run("with the program", func(t *testing.T) {
		freshPlane(t)
		runNode(t, "sluice-system")
		output := shell(t, blocks[0])
		if !strings.Contains(output, "the webhook receives pods in namespace default") {
			t.Errorf("verify said:\n%s", output)
		}
		wantInitOrdering(t)
		// Installing again is an upgrade.
		shell(t, "bin/sluice install --set replicas=3 && bin/sluice install && bin/sluice verify")
		shell(t, "bin/sluice uninstall")
		nothingLeft(t)
	})
	t.Run("with Helm", func(t *testing.T) {
		freshPlane(t)
		runNode(t, "sluice-system")
		output := shell(t, blocks[1])
		if !strings.Contains(output, "Phase:          Succeeded") {
			t.Errorf("helm test said:\n%s", output)
		}
		wantInitOrdering(t)
		shell(t, "helm upgrade sluice charts/sluice --namespace sluice-system --set replicas=3 --set settings.mode=shadow\n"+
			"helm rollback sluice 1 --namespace sluice-system\nhelm test sluice --namespace sluice-system")
		// Pods can be created during the uninstall.
		ctx, cancel := context.WithCancel(t.Context())
		created := make(chan *tally)
		go func() {
			created <- load(ctx, 20, func(ctx context.Context, count int) error {
				return plane.client.Create(ctx, zookeeperPod("default", fmt.Sprint("zookeeper-", count)))
			})
		}()
		shell(t, "helm uninstall sluice --namespace sluice-system")
		cancel()
		if y := <-created; len(y.failed) > 0 {
			t.Errorf("%d of %d pods were refused, the first: %v", len(y.failed), len(y.took), y.failed[0])
		}
		nothingLeft(t)
		var secret corev1.Secret
		if err := plane.client.Get(t.Context(), types.NamespacedName{Namespace: "sluice-system", Name: "sluice-certificates"}, &secret); err != nil || len(secret.OwnerReferences) != 1 {
			t.Errorf("the Secret, which its owner takes with it: %v, owners %v", err, secret.OwnerReferences)
		}
	})
}
