package apiserver

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/surroundings"
)

// One kubectl apply often creates a namespace and its first pod together.
func TestNewNamespaceIsVisibleImmediately(t *testing.T) {
	for range 20 {
		namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "young-", Labels: inMesh, Annotations: map[string]string{"sluice.dev/mode": "off"}}}
		if err := plane.client.Create(t.Context(), namespace); err != nil {
			t.Fatal(err)
		}
		found, known := plane.state.Namespace(t.Context(), namespace.Name)
		if known != surroundings.Found || found.Labels["istio-injection"] != "enabled" || found.Annotations["sluice.dev/mode"] != "off" {
			t.Errorf("%s: %+v, knowledge %d", namespace.Name, found, known)
		}
		if err := plane.client.Delete(t.Context(), namespace); err != nil {
			t.Error(err)
		}
	}
}

func TestNamespacesFollowTheirLabels(t *testing.T) {
	name := newNamespace(t, nil, nil)
	if found, known := plane.state.Namespace(t.Context(), name); known != surroundings.Found || found.Labels["istio-injection"] != "" {
		t.Errorf("%+v, knowledge %d", found, known)
	}
	namespace := &corev1.Namespace{}
	if err := plane.client.Get(t.Context(), client.ObjectKey{Name: name}, namespace); err != nil {
		t.Fatal(err)
	}
	maps.Copy(namespace.Labels, inMesh)
	if err := plane.client.Update(t.Context(), namespace); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the new label", func(ctx context.Context) error {
		if found, _ := plane.state.Namespace(ctx, name); found.Labels["istio-injection"] != "enabled" {
			return fmt.Errorf("the labels are %v", found.Labels)
		}
		return nil
	})
}

func TestMissingNamespaceIsAbsent(t *testing.T) {
	if _, known := plane.state.Namespace(t.Context(), "no-such-namespace"); known != surroundings.Absent {
		t.Errorf("knowledge %d", known)
	}
	if _, known := plane.state.Namespace(t.Context(), ""); known != surroundings.Unknown {
		t.Errorf("of no name at all: knowledge %d", known)
	}
}

func TestStateIsUnknownBeforeSync(t *testing.T) {
	state, err := surroundings.NewCluster(plane.config, meshNamespace, surroundings.Moment, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	if state.Synced() {
		t.Error("synced without having started")
	}
	if _, known := state.Namespace(t.Context(), "default"); known != surroundings.Unknown {
		t.Errorf("knowledge %d", known)
	}
	if delivery := state.Mesh(t.Context()).Delivery; delivery != surroundings.DeliveryUnknown {
		t.Errorf("delivery %s", delivery)
	}
	if _, known := state.Object(t.Context(), surroundings.Service, "default", "kubernetes"); known != surroundings.Unknown {
		t.Errorf("knowledge %d", known)
	}
	if services, complete := state.Objects(t.Context(), surroundings.Service, "default"); complete || services != nil {
		t.Errorf("%v, complete %v", services, complete)
	}
}

func TestDeliveryFollowsTheMeshConfiguration(t *testing.T) {
	ctx := t.Context()
	other := &corev1.ConfigMap{ObjectMeta: named(meshNamespace, "istio-other"), Data: map[string]string{surroundings.MeshConfigKey: "inboundTrafficPolicy: {mode: LOCALHOST}"}}
	elsewhere := &corev1.ConfigMap{ObjectMeta: named("default", "istio"), Data: other.Data}
	for _, decoy := range []*corev1.ConfigMap{other, elsewhere} {
		if err := plane.client.Create(ctx, decoy); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			if err := plane.client.Delete(context.Background(), decoy); err != nil {
				t.Error(err)
			}
		})
	}
	config := &corev1.ConfigMap{ObjectMeta: named(meshNamespace, "istio"), Data: map[string]string{surroundings.MeshConfigKey: "accessLogFile: /dev/stdout\n"}}
	if err := plane.client.Create(ctx, config); err != nil {
		t.Fatal(err)
	}
	delivers(t, surroundings.DeliveryPodIP)
	for _, step := range []struct {
		data map[string]string
		want surroundings.Delivery
	}{
		{map[string]string{surroundings.MeshConfigKey: "inboundTrafficPolicy: {mode: LOCALHOST}"}, surroundings.DeliveryLocalhost},
		{map[string]string{surroundings.MeshConfigKey: "{"}, surroundings.DeliveryUnknown},
		{map[string]string{surroundings.MeshConfigKey: "inboundTrafficPolicy: {mode: PASSTHROUGH}"}, surroundings.DeliveryPodIP},
		{map[string]string{"another": "key"}, surroundings.DeliveryUnknown},
		{map[string]string{surroundings.MeshConfigKey: ""}, surroundings.DeliveryPodIP},
	} {
		config.Data = step.data
		if err := plane.client.Update(ctx, config); err != nil {
			t.Fatal(err)
		}
		delivers(t, step.want)
	}
	canary := &corev1.ConfigMap{ObjectMeta: named(meshNamespace, "istio-canary"), Data: map[string]string{surroundings.MeshConfigKey: "inboundTrafficPolicy: {mode: LOCALHOST}"}}
	if err := plane.client.Create(ctx, canary); err != nil {
		t.Fatal(err)
	}
	for revision, want := range map[string]surroundings.Delivery{
		"canary": surroundings.DeliveryLocalhost, "default": surroundings.DeliveryPodIP, "a-tag": surroundings.DeliveryPodIP,
	} {
		if got := plane.state.MeshOf(ctx, revision).Delivery; got != want {
			t.Errorf("revision %s: %s", revision, got)
		}
	}
	for _, one := range []*corev1.ConfigMap{config, canary} {
		if err := plane.client.Delete(ctx, one); err != nil {
			t.Fatal(err)
		}
	}
	delivers(t, surroundings.DeliveryUnknown)
}

func delivers(t *testing.T, want surroundings.Delivery) {
	t.Helper()
	eventually(t, "delivery "+string(want), func(ctx context.Context) error {
		if got := plane.state.Mesh(ctx).Delivery; got != want {
			return fmt.Errorf("it is %s", got)
		}
		return nil
	})
}

// Memory and RBAC grow with each watch. Pods, Secrets and other ConfigMaps are not watched, and
// cached objects keep only the fields that are read.
func TestCachesHoldOnlyRequiredData(t *testing.T) {
	namespace := newNamespace(t, inMesh, nil)
	service := &corev1.Service{ObjectMeta: named(namespace, "kafka"), Spec: corev1.ServiceSpec{Ports: []corev1.ServicePort{{Port: 9092}}}}
	service.Annotations = map[string]string{corev1.LastAppliedConfigAnnotation: "{}", "example.com/team": "events"}
	if err := plane.client.Create(t.Context(), service, client.FieldOwner("test")); err != nil {
		t.Fatal(err)
	}
	object, known := plane.state.Object(t.Context(), surroundings.Service, namespace, "kafka")
	if known != surroundings.Found {
		t.Fatalf("knowledge %d", known)
	}
	annotations := object.Root.At("metadata", "annotations")
	if object.Root.Get("status") != nil || object.Root.At("metadata", "managedFields") != nil || annotations.Get(corev1.LastAppliedConfigAnnotation) != nil {
		t.Errorf("too much is kept: %s", object.Root.AppendJSON(nil))
	}
	if annotations.Get("example.com/team").Text() != "events" || len(object.Root.At("spec", "ports").Items()) != 1 {
		t.Errorf("too little is kept: %s", object.Root.AppendJSON(nil))
	}
	for _, never := range []surroundings.Kind{{Name: "Pod"}, {Name: "Secret"}} {
		if object, known := plane.state.Object(t.Context(), never, namespace, "any"); known != surroundings.Unknown {
			t.Errorf("%s: %s", never.Name, object.Root.AppendJSON(nil))
		}
	}
}
