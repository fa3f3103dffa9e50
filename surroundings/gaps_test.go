package surroundings

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// filesOf returns state with each text as a file under review, named a.yaml, b.yaml and so on.
func filesOf(t *testing.T, texts ...string) *Files {
	t.Helper()
	f := NewFiles("istio-system", "events")
	for i, text := range texts {
		addTo(t, f.Add, fmt.Sprintf("%c.yaml", 'a'+i), text)
	}
	return f
}

func peerPolicy(mode string) string {
	return "{apiVersion: security.istio.io/v1, kind: PeerAuthentication, metadata: {name: default}, spec: {mtls: {mode: " + mode + "}}}"
}

func servicePatch(annotation string) string {
	return "{apiVersion: v1, kind: Service, metadata: {name: kafka, annotations: {" + annotation + "}}}"
}

// foreignView stands for a view in another package.
type foreignView struct{ Surroundings }

func (v foreignView) Unwrap() Surroundings { return v.Surroundings }

func TestConflictIsAGapInEveryView(t *testing.T) {
	ctx, f := t.Context(), filesOf(t, peerPolicy("STRICT"), peerPolicy("DISABLE"))
	for name, view := range map[string]Surroundings{
		"files": f, "With": With(f), "Replacing": Replacing(f), "OfRevision": OfRevision(ctx, f, "canary"), "foreign": foreignView{f},
		"WithSettings": WithSettings(f, override(DeliveryPodIP)), "WithTrustDomain": WithTrustDomain(f, "example.org"), "WithGaps": WithGaps(f, map[Kind]Gap{Sidecar: {}}),
	} {
		whole := Whole(view, Absent)
		gaps := Gaps(ctx, whole, PeerAuthentication, "events")
		if len(gaps) != 1 || gaps[0].Name != "default" || len(gaps[0].Versions) != 2 || !strings.Contains(gaps[0].Message, "in a.yaml:1 and b.yaml:1; pass only one") {
			t.Fatalf("%s: %+v", name, gaps)
		}
		_, conflicting := whole.Object(ctx, PeerAuthentication, "events", "default")
		_, other := whole.Object(ctx, PeerAuthentication, "events", "other")
		if _, complete := whole.Objects(ctx, PeerAuthentication, "events"); conflicting != Unknown || other != Absent || complete {
			t.Errorf("%s: knowledge %d and %d, complete %t", name, conflicting, other, complete)
		}
		for _, version := range gaps[0].Versions {
			chosen := Substituting(whole, version, "events")
			all, complete := chosen.Objects(ctx, PeerAuthentication, "events")
			if left := Gaps(ctx, chosen, PeerAuthentication, "events"); !slices.Equal(all, []Object{version}) || !complete || len(left) > 0 {
				t.Errorf("%s: %v, complete %t, gaps %v", name, all, complete, left)
			}
		}
	}
}

func TestWholeKeepsAForbiddenKindUnknown(t *testing.T) {
	whole := Whole(WithGaps(None{}, map[Kind]Gap{Sidecar: {Message: "forbidden"}, Gateway: {Partial: true}}), Absent)
	for kind, want := range map[Kind]Knowledge{Sidecar: Unknown, Gateway: Absent, Service: Absent} {
		_, known := whole.Object(t.Context(), kind, "events", "default")
		if _, complete := whole.Objects(t.Context(), kind, "events"); known != want || complete != (want == Absent) {
			t.Errorf("%s: knowledge %d, complete %t", kind.Name, known, complete)
		}
	}
}

func TestDefinitionsThatDifferWithoutEffectDoNotConflict(t *testing.T) {
	for name, texts := range map[string][]string{
		"patch after base":  {service, servicePatch("example.org/owner: data")},
		"patch before base": {servicePatch("example.org/owner: data"), service},
		"default namespace": {service, strings.Replace(service, ", namespace: events", "", 1)},
		"chart label":       {service, strings.Replace(service, "name: kafka", "name: kafka, labels: {helm.sh/chart: kafka-2}", 1)},
	} {
		f := filesOf(t, texts...)
		if found, known := f.Object(t.Context(), Service, "events", "kafka"); known != Found || !Headless(found) || len(Gaps(t.Context(), f, Service, "events")) > 0 {
			t.Errorf("%s: knowledge %d, gaps %v", name, known, Gaps(t.Context(), f, Service, "events"))
		}
	}
}

func TestPatchWithAnIstioAnnotationGivesThePatchedVersion(t *testing.T) {
	const exportTo = "networking.istio.io/exportTo"
	gaps := Gaps(t.Context(), filesOf(t, service, servicePatch(exportTo+": .")), Service, "events")
	if len(gaps) != 1 || len(gaps[0].Versions) != 2 || !strings.Contains(gaps[0].Message, "b.yaml") {
		t.Fatalf("%+v", gaps)
	}
	if patched := gaps[0].Versions[1]; !Headless(patched) || patched.Root.At("metadata", "annotations", exportTo).Text() != "." {
		t.Errorf("%s", patched.Root.AppendJSON(nil))
	}

	f := filesOf(t, servicePatch(exportTo+": ."))
	if _, known := f.Object(t.Context(), Service, "events", "kafka"); known != Unknown {
		t.Errorf("a patch without a base has knowledge %d", known)
	}
	addTo(t, f.AddContext, "cluster.yaml", service)
	if found, _ := f.Object(t.Context(), Service, "events", "kafka"); !Headless(found) || found.Root.At("metadata", "annotations", exportTo) == nil {
		t.Error("the patch does not apply to a base in the context")
	}
}

func TestTooManyDefinitionsAreAGapWithoutVersions(t *testing.T) {
	var texts []string
	for i := range maxDefinitions + 1 {
		texts = append(texts, strings.Replace(service, "None", fmt.Sprint("192.0.2.", i), 1))
	}
	if gaps := Gaps(t.Context(), filesOf(t, texts...), Service, "events"); len(gaps) != 1 || gaps[0].Name != "" {
		t.Errorf("%+v", gaps)
	}
}

func TestContradictingNamespacesAreAGap(t *testing.T) {
	namespace := func(labels string) string {
		return "{apiVersion: v1, kind: Namespace, metadata: {name: shop, labels: {" + labels + "}}}"
	}
	ctx := t.Context()
	if gaps := Gaps(ctx, filesOf(t, namespace("istio-injection: enabled"), namespace("team: web")), NamespaceKind, "shop"); len(gaps) > 0 {
		t.Errorf("an added label is a gap: %+v", gaps)
	}
	f := filesOf(t, namespace("istio-injection: disabled"), namespace("team: web"), namespace("istio.io/rev: canary"))
	gaps := Gaps(ctx, f, NamespaceKind, "shop")
	if len(gaps) != 1 || len(gaps[0].Versions) != 2 || !strings.Contains(gaps[0].Message, "Namespace shop is defined differently in a.yaml:1 and c.yaml:1") {
		t.Fatalf("%+v", gaps)
	}
	chosen := Substituting(f, gaps[0].Versions[1], "")
	if got, _ := chosen.Namespace(ctx, "shop"); fmt.Sprint(got.Labels) != "map[istio.io/rev:canary team:web]" || len(Gaps(ctx, chosen, NamespaceKind, "shop")) > 0 {
		t.Errorf("%v", got.Labels)
	}

	f = NewFiles("istio-system", "")
	addTo(t, f.AddContext, "cluster.yaml", namespace("istio-injection: disabled"))
	addTo(t, f.Add, "a.yaml", namespace("istio-injection: enabled"))
	if gaps := Gaps(ctx, f, NamespaceKind, "shop"); len(gaps) > 0 {
		t.Errorf("a change of the context is a gap: %+v", gaps)
	}
}

func TestTwoMeshConfigsAreAGap(t *testing.T) {
	ctx := t.Context()
	f := filesOf(t, configMap("istio-system", "istio", "enableAutoMtls: false"), configMap("istio-system", "istio", "enableAutoMtls: true"))
	gaps := Gaps(ctx, f, MeshConfig, "shop")
	if len(gaps) != 1 || len(gaps[0].Versions) != 2 {
		t.Fatalf("%+v", gaps)
	}
	for i, version := range gaps[0].Versions {
		chosen := Substituting(f, version, "")
		if plain := i == 0; chosen.Mesh(ctx).PlainClients != plain || chosen.MeshOf(ctx, "stable").PlainClients != plain || len(Gaps(ctx, chosen, MeshConfig, "")) > 0 {
			t.Errorf("version %d: %+v", i, chosen.Mesh(ctx))
		}
	}
}

func TestOverlayFindsClusterScopedObjects(t *testing.T) {
	policy := parse(t, `{"apiVersion": "cilium.io/v2", "kind": "CiliumClusterwideNetworkPolicy", "metadata": {"name": "all", "namespace": "ignored"}}`)
	state := With(None{}, Object{Root: policy.Root})
	if _, known := state.Object(t.Context(), CiliumClusterPolicy, "", "all"); known != Found || !slices.Equal(state.NamespacesWith(CiliumClusterPolicy, ""), []string{""}) {
		t.Errorf("knowledge %d in %q", known, state.NamespacesWith(CiliumClusterPolicy, ""))
	}
}
