package e2e

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
)

// restartIntoTheMesh labels the namespace of a running cluster for injection, as a new user would.
func restartIntoTheMesh(t *testing.T, namespace string) {
	inject := func(value string) {
		patch(t, object("v1", "Namespace", "", namespace), fmt.Sprintf(`{"metadata":{"labels":{"istio-injection":%s}}}`, value))
	}
	inject("null")
	remove(t, namespace, "networking.istio.io/v1", "DestinationRule", "mutual")
	// The clients' own label gives them a sidecar.
	apply(t, namespace, "kafka-client.yaml", map[string]any{"Version": kafkaNewest, "Accounts": []string{nodes, alice}})
	apply(t, namespace, "restart-joining.yaml", map[string]any{"Version": kafkaNewest})
	g := &securedCluster{namespace: namespace, pods: []string{"kafka-0", "kafka-1", "kafka-2"}}
	for _, pod := range g.pods {
		g.bootstrap = append(g.bootstrap, g.address(pod, 9092))
		waitForLog(t, namespace, pod, "kafka", kraftStarted)
	}
	haveTopic(t, kadm.NewClient(g.client(t, nodes)), "orders", 3)
	g.whole(t)
	work, isrs, before := g.work(t), g.watchISRs(t), podUIDs(t, namespace)

	inject(`"enabled"`)
	for _, arguments := range []string{"--dry-run", "", "--all --allow-downtime"} {
		runRestart(t, namespace, arguments, 1, "must not be restarted", "ports 9092 and 9093", "PeerAuthentication "+namespace+"/strict", "PERMISSIVE")
	}
	assertReplaced(t, namespace, before)
	acked := work.acked.Load()
	eventually(t, "the producer goes on", func(context.Context) error {
		if work.acked.Load() == acked {
			return errors.New("no record was acknowledged")
		}
		return nil
	})

	patch(t, object("security.istio.io/v1", "PeerAuthentication", namespace, "strict"), `{"spec":{"mtls":{"mode":"PERMISSIVE"}}}`)
	runRestart(t, namespace, "", 0, "gives pods a sidecar", "the restart is complete")
	assertReplaced(t, namespace, before, g.pods...)
	t.Log(isrs.assertMinISR(t))

	// The way out is checked too.
	before = podUIDs(t, namespace)
	inject("null")
	apply(t, namespace, "restart-mutual.yaml", nil)
	runRestart(t, namespace, "", 1, "removes the sidecar", "DestinationRule "+namespace+"/kafka")
	assertReplaced(t, namespace, before)
	work.nothingLost(t)
}
