package mutators

import (
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// strimziKafka is a Kafka resource. REST adds fields to spec.kafka and after it.
const strimziKafka = "{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: k, namespace: n}, spec: {kafka: {listeners: [LISTENERS]REST}}}"

func strimziResource(listeners, rest string) string {
	return strings.NewReplacer("LISTENERS", listeners, "REST", rest).Replace(strimziKafka)
}

// resourceSettings enables mesh identity and assumes a recent proxy, since a resource has no
// sidecar to inspect.
func resourceSettings() settings.Settings {
	s := identitySettings(9092)
	s.Identity.AssumeProxy = true
	return s
}

const meshListener = "{name: mesh, port: 9092, type: internal, tls: false}"

func reasons(changes []Change) (all []verdict.Code) {
	for i := range changes {
		all = append(all, changes[i].Reason)
	}
	return all
}

func TestResourceIdentityIsOptIn(t *testing.T) {
	t.Parallel()
	s := resourceSettings()
	s.Mutators = nil
	root, changes, skips := mutateResource(t, strimziResource(meshListener, ""), s)
	if slices.Contains(reasons(changes), verdict.PrincipalListener) || root.At("spec", "kafka", "listeners").Items()[0].Get("authentication") != nil {
		t.Errorf("changed %v, skipped %v", changes, skips)
	}
	asked := strimziResource(meshListener, ", template: {pod: {metadata: {annotations: {sluice.dev/principal-builder: enforce}}}}")
	if _, changes, _ := mutateResource(t, asked, s); !slices.Contains(reasons(changes), verdict.PrincipalListener) {
		t.Errorf("with the annotation: changed %v", changes)
	}
}

func TestStrimziIdentityBlockers(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name, listeners, rest string
		want                  verdict.Code
	}{
		{"a port without a filter", "{name: a, port: 9095, type: internal, tls: false}", "", verdict.PrincipalNoFilter},
		{"an external listener", "{name: a, port: 9092, type: nodeport, tls: false}", "", verdict.PrincipalOutside},
		{"only a TLS listener", "{name: a, port: 9092, type: internal, tls: true}", "", verdict.PrincipalNoFilter},
		{"a port that bypasses the sidecar", meshListener, `, template: {pod: {metadata: {annotations: {traffic.sidecar.istio.io/excludeInboundPorts: "9092"}}}}`, verdict.PrincipalExcludedPort},
		{"another interception mode", meshListener, ", template: {pod: {metadata: {annotations: {sidecar.istio.io/interceptionMode: TPROXY}}}}", verdict.PrincipalRedirection},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			_, changes, skips := mutateResource(t, strimziResource(test.listeners, test.rest), resourceSettings())
			if slices.Contains(reasons(changes), verdict.PrincipalListener) || !slices.ContainsFunc(skips, func(skip Skip) bool { return skip.Reason == test.want }) {
				t.Errorf("changed %v, skipped %+v", changes, skips)
			}
		})
	}
}

func TestStrimziIdentityIsIdempotentOnMalformedInput(t *testing.T) {
	t.Parallel()
	for _, phase := range []string{"", "plaintext", "moving", "moved", "other"} {
		for _, rest := range []string{
			"", ", config: null", ", config: x", ", authorization: x", ", authorization: {type: simple, superUsers: x}", ", authorization: {type: simple, superUsers: [ANONYMOUS]}",
			", authorization: {type: simple}}, entityOperator: {userOperator: {}", ", authorization: {type: simple}}, entityOperator: {userOperator: {}, template: x",
			`, authorization: {type: simple}}, entityOperator: {userOperator: {}, template: {userOperatorContainer: {env: [{name: STRIMZI_IGNORED_USERS_PATTERN, value: "("}]}}`,
			", authorization: {type: simple}}, entityOperator: {userOperator: {}, template: {userOperatorContainer: {env: [{name: STRIMZI_IGNORED_USERS_PATTERN}]}}",
		} {
			rest := ", template: {pod: {metadata: {annotations: {sluice.dev/identity-phase: '" + phase + "'}}}}" + rest
			for _, listeners := range []string{meshListener, "x", "{port: a}", "{name: mesh, port: 9092, type: internal, authentication: x}"} {
				root, _, _ := mutateResource(t, strimziResource(listeners, rest), resourceSettings())
				if _, changes, _ := mutateResource(t, string(root.AppendJSON(nil)), resourceSettings()); len(changes) != 0 {
					t.Errorf("%s %s: a second run changes %v", listeners, rest, changes)
				}
			}
		}
	}
}

func TestStrimziIdentityInShadowMode(t *testing.T) {
	t.Parallel()
	s := resourceSettings()
	s.Mode, s.Mutators = settings.Shadow, map[string]settings.Mode{"principal-builder": settings.Shadow}
	root, changes, _ := mutateResource(t, strimziResource(meshListener, ", authorization: {type: simple}"), s)
	if !slices.Contains(reasons(changes), verdict.PrincipalListener) || root.At("spec", "kafka", "config") != nil {
		t.Errorf("changed %v to %s", changes, root.AppendJSON(nil))
	}
}

// With proxies that are too old, a converted listener rejects every client, and the webhook cannot
// prevent that.
func TestResourceIdentityRequiresTheIstioVersion(t *testing.T) {
	t.Parallel()
	for istio, taken := range map[string]bool{"": false, "1.28": false, "1.29": true, "1.31.0": true} {
		root := documenttest.Parse(t, strimziResource(meshListener, ""))
		s := identitySettings(9092)
		changes, skips := Resource(t.Context(), operators.ReadResource(root), root, document.NewEditor(root), &s, surroundings.None{}, "", istio)
		if got := slices.Contains(reasons(changes), verdict.PrincipalListener); got != taken {
			t.Errorf("with Istio %q: converted is %t, skipped %+v", istio, got, skips)
		}
	}
}
