package e2e

// Proves: identity principal/src/main charts/sluice/templates/identity.yaml

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/identity"
)

// Ports of the listeners with mesh identity, with and without an EnvoyFilter.
const (
	filtered   = 9092
	forgotten  = 9095 // declared by a Service, but without a filter
	undeclared = 9096 // not declared by a Service either
)

// tries is the number of attempts per attack.
const tries = 3

// guess is a well-formed but wrong secret.
const guess = "abcdefghijklmnopqrstuvwxyz0123456789abcdefghijklmnop"

// An attackTarget is one broker under attack. Where no sidecar writes a header, the test also sends one
// with the right secret. Its success shows that the attack's requests are well-formed and reach the
// broker.
type attackTarget struct {
	*securedCluster
	// other is another namespace with a pod in the mesh.
	other *securedCluster
	// tried records all attempts, for debugging.
	tried []string
}

// The broker trusts any header with the secret. These attacks lack the secret, or have it but
// cannot bypass the sidecar.
func TestForgedHeadersAreRejected(t *testing.T) {
	namespace := newNamespace(t, with)
	l := layout{brokers: 1, bare: true, accounts: []string{nodes, alice, outsider}}
	s := &attackTarget{securedCluster: l.apply(t, namespace)}
	s.other = &securedCluster{namespace: newNamespace(t, with), accounts: []string{alice}}
	apply(t, s.other.namespace, "kafka-client.yaml", map[string]any{"Version": kafkaNewest, "Accounts": s.other.accounts})
	t.Cleanup(func() { s.explain(t) })
	s.ready(t)
	s.other.ready(t)
	for _, attack := range attacks {
		if !t.Run(attack.name, func(t *testing.T) { attack.try(t, s) }) {
			return
		}
	}
	attacksShown = true
}

// explain logs the broker's rejections after a failure.
func (s *attackTarget) explain(t *testing.T) {
	t.Helper()
	if !t.Failed() {
		return
	}
	t.Log(tail(strings.Join(s.tried, "\n"), 20))
	text, err := logs(context.Background(), s.namespace, s.pods[0], "kafka")
	for line := range strings.Lines(text) {
		if strings.Contains(line, "dev.sluice.kafka") || strings.Contains(line, "Failed authentication") {
			t.Log(strings.TrimSpace(line))
		}
	}
	if err != nil {
		t.Log(err)
	}
}

// attacksShown records that all attacks were rejected in this run.
var attacksShown bool

// attacks run in this order, because the last one leaves the broker unusable.
var attacks = []struct {
	name, seen string
	try        func(t *testing.T, s *attackTarget)
}{
	{"a forged header, sent through the sidecars", "it follows the sidecar's header, so Kafka reads it as an invalid request", func(t *testing.T, s *attackTarget) {
		s.answered(t, s.securedCluster, alice, filtered, request())
		s.refused(t, s.securedCluster, alice, filtered, s.forged(guess))
	}},
	{"a stolen header, replayed through the sidecars", "the same, although its secret is right", func(t *testing.T, s *attackTarget) {
		s.refused(t, s.securedCluster, alice, filtered, s.forged(s.secret(t)))
	}},
	{"the same from a pod in another namespace", "the same", func(t *testing.T, s *attackTarget) {
		s.answered(t, s.other, alice, filtered, request())
		s.refused(t, s.other, alice, filtered, s.forged(guess))
		s.refused(t, s.other, alice, filtered, s.forged(s.secret(t)))
		s.refused(t, s.other, alice, forgotten, s.forged(guess))
	}},
	{"from outside the mesh", "the sidecar closes the connection, because it is not mTLS", func(t *testing.T, s *attackTarget) {
		for _, port := range []int{filtered, forgotten, undeclared} {
			s.refused(t, s.securedCluster, outsider, port, s.forged(guess))
			s.refused(t, s.securedCluster, outsider, port, s.forged(s.secret(t)))
			s.refused(t, s.securedCluster, outsider, port, request())
		}
	}},
	{"through a port without an EnvoyFilter", "`wrong-secret`, or `no-header` without a header", func(t *testing.T, s *attackTarget) {
		s.bare(t, alice, forgotten)
		// Sidecars do not use mTLS for a port that no Service declares.
		s.refused(t, s.securedCluster, alice, undeclared, s.forged(s.secret(t)))
	}},
	{"with PERMISSIVE, from outside the mesh, also through a port that no Service declares",
		"`no-id` if the sidecar writes a header, otherwise `wrong-secret` and `no-header`", permissive},
	{"with the filter deleted", "`wrong-secret` and `no-header`; an admission policy also blocks the deletion", filterDeleted},
	{"with the pod's label removed", "the same; an admission policy also blocks the removal", labelRemoved},
	{"with a filter that the sidecar rejects", "`wrong-secret` and `no-header`, and the sidecar keeps its existing filters", filterRejected},
	{"with the previous secret, after its removal", "`wrong-secret`, on a path where it was accepted before", secretExpired},
}

// bare checks a path on which no sidecar writes a header.
func (s *attackTarget) bare(t *testing.T, account string, port int) {
	t.Helper()
	right := s.forged(s.secret(t))
	eventually(t, fmt.Sprintf("port %d is bare to %s", port, account), func(context.Context) error {
		return s.attempt(s.securedCluster, account, port, right)
	})
	s.refused(t, s.securedCluster, account, port, s.forged(guess))
	s.refused(t, s.securedCluster, account, port, s.forged(""))
	s.refused(t, s.securedCluster, account, port, request())
	s.answered(t, s.securedCluster, account, port, right)
}

func permissive(t *testing.T, s *attackTarget) {
	policy := object("security.istio.io/v1", "PeerAuthentication", s.namespace, "strict")
	patch(t, policy, `{"spec":{"mtls":{"mode":"PERMISSIVE"}}}`)
	s.bare(t, outsider, forgotten)
	s.bare(t, outsider, undeclared)
	for _, bytes := range [][]byte{request(), s.forged(guess), s.forged(s.secret(t))} {
		s.refused(t, s.securedCluster, outsider, filtered, bytes)
	}
	s.answered(t, s.securedCluster, alice, filtered, request())
	patch(t, policy, `{"spec":{"mtls":{"mode":"STRICT"}}}`)
	eventually(t, "the proxies are strict again", func(context.Context) error {
		return not(s.attempt(s.securedCluster, outsider, forgotten, s.forged(s.secret(t))))
	})
}

func filterDeleted(t *testing.T, s *attackTarget) {
	filter := object("networking.istio.io/v1alpha3", "EnvoyFilter", meshNamespace, identity.FilterName(filtered))
	if err := testCluster.Get(t.Context(), client.ObjectKeyFromObject(filter), filter); err != nil {
		t.Fatal(err)
	}
	if err := testCluster.Delete(t.Context(), filter.DeepCopy()); !apierrors.IsInvalid(err) && !apierrors.IsForbidden(err) {
		t.Fatalf("deleting the filter ended with %v", err)
	}
	if err := errors.Join(setUnused(t.Context(), filter.DeepCopy()), testCluster.Delete(t.Context(), filter.DeepCopy())); err != nil {
		t.Fatal(err)
	}
	putBack := putBackLater(t, filter)
	s.bare(t, alice, filtered)
	putBack()
	s.heals(t)
}

func labelRemoved(t *testing.T, s *attackTarget) {
	pod, label := object("v1", "Pod", s.namespace, s.pods[0]), identity.Label(filtered)
	without := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"metadata":{"labels":{%q:null}}}`, label))
	if err := testCluster.Patch(t.Context(), pod.DeepCopy(), without); !apierrors.IsInvalid(err) && !apierrors.IsForbidden(err) {
		t.Fatalf("removing the label ended with %v", err)
	}
	binding := object("admissionregistration.k8s.io/v1", "ValidatingAdmissionPolicyBinding", "", "sluice-identity-labels")
	if err := testCluster.Get(t.Context(), client.ObjectKeyFromObject(binding), binding); err != nil {
		t.Fatal(err)
	}
	if err := testCluster.Delete(t.Context(), binding.DeepCopy()); err != nil {
		t.Fatal(err)
	}
	putBack := putBackLater(t, binding)
	eventually(t, "the label goes once nothing keeps it", func(ctx context.Context) error {
		return testCluster.Patch(ctx, pod.DeepCopy(), without)
	})
	s.bare(t, alice, filtered)
	patch(t, pod, fmt.Sprintf(`{"metadata":{"labels":{%q:%q}}}`, label, identity.LabelValue))
	putBack()
	s.heals(t)
}

// Envoy rejects a whole listener update if a filter is invalid, and keeps the previous one.
func filterRejected(t *testing.T, s *attackTarget) {
	filter := object("networking.istio.io/v1alpha3", "EnvoyFilter", meshNamespace, "sluice-e2e-rejected")
	filter.Object["spec"] = map[string]any{
		"workloadSelector": map[string]any{"labels": map[string]any{identity.Label(forgotten): identity.LabelValue}},
		"configPatches": []any{map[string]any{
			"applyTo": "NETWORK_FILTER",
			"match": map[string]any{"context": "SIDECAR_INBOUND", "listener": map[string]any{"filterChain": map[string]any{
				"destinationPort": int64(forgotten), "filter": map[string]any{"name": "envoy.filters.network.tcp_proxy"},
			}}},
			// Invalid: this mode requires max_early_data_bytes.
			"patch": map[string]any{"operation": "MERGE", "value": map[string]any{
				"name": "envoy.filters.network.tcp_proxy",
				"typed_config": map[string]any{
					"@type":                 "type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy",
					"upstream_connect_mode": "ON_DOWNSTREAM_TLS_HANDSHAKE",
				},
			}},
		}},
	}
	create(t, filter)
	remove := func() error { return client.IgnoreNotFound(testCluster.Delete(context.Background(), filter)) }
	t.Cleanup(func() {
		if err := remove(); err != nil {
			t.Error(err)
		}
	})
	waitForLog(t, s.namespace, s.pods[0], proxy, `(?i)listener.*(rejected|error adding)`)
	s.bare(t, alice, forgotten)
	s.answered(t, s.securedCluster, alice, filtered, request())
	s.refused(t, s.securedCluster, alice, filtered, s.forged(s.secret(t)))
	if err := remove(); err != nil {
		t.Fatal(err)
	}
}

func secretExpired(t *testing.T, s *attackTarget) {
	before := s.secret(t)
	stolen := s.forged(before)
	s.answered(t, s.securedCluster, alice, forgotten, stolen)
	rotated := object("v1", "Secret", s.namespace, identity.SecretName)
	next := identity.NewSecret()
	patch(t, rotated, fmt.Sprintf(`{"stringData":{%q:%q,%q:%q}}`, identity.SecretCurrent, next, identity.SecretPrevious, before))
	s.volumesFollow(t)
	eventually(t, "the broker has the new secret", func(context.Context) error {
		return s.attempt(s.securedCluster, alice, forgotten, s.forged(next))
	})
	s.answered(t, s.securedCluster, alice, forgotten, stolen)
	s.answered(t, s.securedCluster, alice, filtered, request())
	patch(t, rotated, fmt.Sprintf(`{"data":{%q:null}}`, identity.SecretPrevious))
	s.volumesFollow(t)
	eventually(t, "the previous secret is refused", func(context.Context) error {
		for range tries { // a config update may close one connection
			if err := not(s.attempt(s.securedCluster, alice, forgotten, stolen)); err != nil {
				return err
			}
		}
		return nil
	})
	s.refused(t, s.securedCluster, alice, forgotten, stolen)
	s.answered(t, s.securedCluster, alice, forgotten, s.forged(next))
	// The sidecar still has its original secret, so its own headers are now rejected.
	s.refused(t, s.securedCluster, alice, filtered, request())
}

// volumesFollow makes the kubelet sync the pods' Secret volumes now instead of within a minute.
func (g *securedCluster) volumesFollow(t *testing.T) {
	t.Helper()
	for _, pod := range g.pods {
		patch(t, object("v1", "Pod", g.namespace, pod), fmt.Sprintf(`{"metadata":{"annotations":{"sluice.test/looked-at":%q}}}`, time.Now().String()))
	}
}

// heals waits until the broker accepts mesh clients again, and only those.
func (s *attackTarget) heals(t *testing.T) {
	t.Helper()
	eventually(t, "clients are served again", func(context.Context) error {
		return s.attempt(s.securedCluster, alice, filtered, request())
	})
	s.refused(t, s.securedCluster, alice, filtered, s.forged(s.secret(t)))
}
