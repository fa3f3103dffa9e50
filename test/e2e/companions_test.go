package e2e

// Proves: companions/peerauthentication.go

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

// Without a STRICT PeerAuthentication, a port accepts plaintext from any pod.
func TestPeerAuthenticationRejectsPlaintext(t *testing.T) {
	claim := prove(t, companions, "The PeerAuthentication from `sluice companions` rejects clients outside the mesh")
	claim.ran("ZooKeeper " + zooKeeperVersions(t)[0])
	values := map[string]any{"Version": zooKeeperVersions(t)[0], "Replicas": 1}
	permissive := func(t *testing.T, namespace string) {
		remove(t, namespace, "security.istio.io/v1", "PeerAuthentication", "strict")
		apply(t, namespace, "zookeeper.yaml", values)
		startClients(t, namespace, alice, outsider)
		meshed(t, namespace, zooKeepers[0])
		served(t, namespace, outsider, true)
	}
	claim.half(t, without, "a pod without a sidecar is served", permissive)
	claim.half(t, with, "a pod in the mesh is served, and one without a sidecar is not", func(t *testing.T, namespace string) {
		permissive(t, namespace)
		createCompanions(t, namespace, "PeerAuthentication", values)
		served(t, namespace, outsider, false)
		served(t, namespace, alice, true)
	})
}

// startClients starts one client pod per account.
func startClients(t *testing.T, namespace string, accounts ...string) {
	t.Helper()
	apply(t, namespace, "kafka-client.yaml", map[string]any{"Version": kafkaNewest, "Accounts": accounts})
	for _, account := range accounts {
		running(t, namespace, account+"-client", "client")
		if account != outsider {
			meshed(t, namespace, account+"-client")
		}
	}
}

// ask sends srvr to the first ZooKeeper from an account's client pod. It returns "" if the
// connection closes without a response.
func ask(ctx context.Context, namespace, account string) (string, error) {
	return run(ctx, namespace, account+"-client", "client", "bash", "-c",
		`exec 3<>"/dev/tcp/zookeeper-0.zookeeper/2181" && echo srvr >&3 && timeout 20 cat <&3 || true`)
}

// served waits until an account's client does, or does not, get a response.
func served(t *testing.T, namespace, account string, want bool) {
	t.Helper()
	eventually(t, fmt.Sprintf("%s is served: %t", account, want), func(ctx context.Context) error {
		answer, err := ask(ctx, namespace, account)
		if err == nil && strings.Contains(answer, "Mode: ") != want {
			err = fmt.Errorf("the answer is %q", answer)
		}
		return err
	})
}

// remove deletes one of the objects that every test namespace starts with.
func remove(t *testing.T, namespace, apiVersion, kind, name string) {
	t.Helper()
	object := &unstructured.Unstructured{}
	object.SetAPIVersion(apiVersion)
	object.SetKind(kind)
	object.SetNamespace(namespace)
	object.SetName(name)
	if err := testCluster.Delete(t.Context(), object); err != nil {
		t.Fatal(err)
	}
}

// createCompanions runs sluice companions for ZooKeeper and creates the objects of one kind.
func createCompanions(t *testing.T, namespace, kind string, values map[string]any) {
	t.Helper()
	var manifest strings.Builder
	fmt.Fprintf(&manifest, "apiVersion: v1\nkind: Namespace\nmetadata: {name: %s, labels: {istio-injection: enabled}}\n", namespace)
	for _, object := range render(t, namespace, "zookeeper.yaml", values) {
		text, err := yaml.Marshal(object.Object)
		if err != nil {
			t.Fatal(err)
		}
		manifest.WriteString("---\n" + string(text))
	}
	file := filepath.Join(t.TempDir(), "zookeeper.yaml")
	if err := os.WriteFile(file, []byte(manifest.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	written, err := sluice(t.Context(), "companions", file)
	if err != nil {
		t.Fatal(err)
	}
	found := false
	for text := range strings.SplitSeq(written, "\n---\n") {
		object := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(text), &object.Object); err != nil {
			t.Fatal(err)
		}
		if object.GetKind() == kind {
			found = true
			create(t, object)
		}
	}
	if !found {
		t.Fatalf("no %s was written:\n%s", kind, written)
	}
}
