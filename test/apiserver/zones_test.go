package apiserver

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/sluice-dev/sluice/audit"
)

// The API server copies the node's zone label to a pod when it is bound. The broker's variable then
// has a value, and the audit reports the zone.
func TestABrokerThatIsBoundToANodeHasItsZone(t *testing.T) {
	i := installChart(t, map[string]any{})
	i.start(t)
	namespace := i.namespaceOf(t, nil)
	node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "node-" + namespace, Labels: map[string]string{corev1.LabelTopologyZone: "zone-a"}}}
	createForTest(t, node)

	var name string
	attempts := 0
	eventually(t, "a pod with the zone of its node", func(ctx context.Context) error {
		attempts++ // a pod is bound only once, and the API server may not have cached the node yet
		pod := &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: fmt.Sprintf("kafka-%d", attempts), Annotations: map[string]string{"sluice.dev/rack": "enforce"}},
			Spec: corev1.PodSpec{Containers: []corev1.Container{{
				Name: "kafka", Image: "confluentinc/cp-kafka:7.9.0", Env: []corev1.EnvVar{{Name: "KAFKA_ZOOKEEPER_CONNECT", Value: "zookeeper:2181"}},
			}}},
		}
		if err := plane.client.Create(ctx, pod); err != nil {
			return err
		}
		if !slices.ContainsFunc(pod.Spec.Containers[0].Env, func(one corev1.EnvVar) bool {
			return one.Name == "KAFKA_BROKER_RACK" && one.ValueFrom != nil && one.ValueFrom.FieldRef.FieldPath == "metadata.labels['"+corev1.LabelTopologyZone+"']"
		}) {
			t.Fatalf("the broker does not ask for its zone: %+v", pod.Spec.Containers[0].Env)
		}
		if err := plane.client.SubResource("binding").Create(ctx, pod, &corev1.Binding{Target: corev1.ObjectReference{Kind: "Node", Name: node.Name}}); err != nil {
			return err
		}
		name = pod.Name
		if get(t, &corev1.Pod{}, namespace, name).Labels[corev1.LabelTopologyZone] != "zone-a" {
			return errors.New("it has none")
		}
		return nil
	})

	output, _ := audited(t, "aa-"+i.namespace, namespace)
	if !slices.ContainsFunc(output.Zones, func(one audit.ZoneSpread) bool {
		return one.Serve == "brokers" && slices.ContainsFunc(one.Zones, func(zone audit.Zone) bool { return zone.Name == "zone-a" && slices.Contains(zone.Pods, name) })
	}) {
		t.Errorf("the audit does not tell the zone of %s: %+v", name, output.Zones)
	}
}
