package e2e

// Proves: companions/destinationrule.go

import (
	"context"
	"errors"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Istio decides whether a sidecar uses mTLS to a headless Service when it pushes that Service,
// based on the pods that exist at that time.
func TestAHeadlessServiceGetsItsFirstPod(t *testing.T) {
	claim := prove(t, companions, "With the DestinationRule from `sluice companions`, a client that started before a headless Service's first pod reaches it")
	claim.ran("ZooKeeper " + zooKeeperVersions(t)[0])
	values := map[string]any{"Version": zooKeeperVersions(t)[0], "Replicas": 1}
	claim.half(t, without, "it keeps sending plaintext and is rejected, while a later client is served", func(t *testing.T, namespace string) {
		remove(t, namespace, "networking.istio.io/v1", "DestinationRule", "mutual")
		startClients(t, namespace, alice)
		eventually(t, "the older client is cut off", func(ctx context.Context) error {
			firstPod(t, namespace, values)
			answer, err := ask(ctx, namespace, alice)
			if answer != "" {
				return errors.New("something else changed in the mesh meanwhile, and Istio told the client's proxy of that and of the pod")
			}
			return err
		})
		startClients(t, namespace, bob)
		served(t, namespace, bob, true)
	})
	claim.half(t, with, "it is served", func(t *testing.T, namespace string) {
		remove(t, namespace, "networking.istio.io/v1", "DestinationRule", "mutual")
		startClients(t, namespace, alice)
		createCompanions(t, namespace, "DestinationRule", values)
		firstPod(t, namespace, values)
		served(t, namespace, alice, true)
	})
}

// firstPod creates ZooKeeper's Service and then its pod, and waits until the pod responds and the
// client can resolve its name.
func firstPod(t *testing.T, namespace string, values map[string]any) {
	t.Helper()
	objects := render(t, namespace, "zookeeper.yaml", values)
	for _, object := range append(objects, object("v1", "Pod", namespace, zooKeepers[0])) {
		if err := errors.Join(client.IgnoreNotFound(testCluster.Delete(t.Context(), object.DeepCopy())), gone(t.Context(), object.DeepCopy())); err != nil {
			t.Fatal(err)
		}
	}
	create(t, objects[0])
	eventually(t, "the client's proxy knows the Service", func(ctx context.Context) error {
		_, err := run(ctx, namespace, alice+"-client", proxy, "sh", "-c", "pilot-agent request GET clusters | grep -q '|2181||zookeeper.'")
		return err
	})
	create(t, objects[1])
	meshed(t, namespace, zooKeepers[0])
	eventually(t, "ZooKeeper answers", func(ctx context.Context) error {
		place, err := mode(ctx, namespace, zooKeepers[0])
		if err == nil && place == "" {
			err = errors.New("it is not serving yet")
		}
		return err
	})
	eventually(t, "the client knows its name", func(ctx context.Context) error {
		_, err := run(ctx, namespace, alice+"-client", "client", "getent", "hosts", "zookeeper-0.zookeeper")
		return err
	})
}
