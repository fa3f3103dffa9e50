package mutators

import (
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/verdict"
)

// koperatorCluster is a resource with one eligible listener. SPEC adds spec fields, and MORE adds
// listener fields.
const koperatorCluster = "{apiVersion: kafka.banzaicloud.io/v1beta1, kind: KafkaCluster, metadata: {name: k, namespace: n}, spec: {" +
	"SPEC, listenersConfig: {sslSecrets: {create: true}, internalListeners: [{name: mesh, type: plaintext, containerPort: 9092MORE}]}}}"

func kafkaCluster(spec, more string) string {
	return strings.NewReplacer("SPEC", spec, "MORE", more).Replace(koperatorCluster)
}

func TestKoperatorIdentityBlockers(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name, spec, more string
		want             verdict.Code
	}{
		{"no blocker", "brokers: [{id: 0, brokerConfig: {}}]", "", verdict.PrincipalListener},
		{"a group without brokers", "brokerConfigGroups: {a: {}}", "", verdict.PrincipalListener},
		{"the inter-broker listener", "brokers: [{id: 0}]", ", usedForInnerBrokerCommunication: true", verdict.PrincipalNoFilter},
		{"the operator's listener", "brokers: [{id: 0}]", ", usedForKafkaAdminCommunication: true", verdict.PrincipalNoFilter},
		{
			"a group outside of the mesh", "brokerConfigGroups: {a: {}, b: {brokerLabels: {sidecar.istio.io/inject: 'false'}}}, brokers: [{id: 0, brokerConfigGroup: a}, {id: 1, brokerConfigGroup: b}]",
			"", verdict.NotInMesh,
		},
		{
			"controllers outside of the mesh", "kRaft: true, brokerConfigGroups: {a: {processRoles: [broker]}, b: {processRoles: [controller], brokerLabels: {sidecar.istio.io/inject: 'false'}}}, " +
				"brokers: [{id: 0, brokerConfigGroup: a}, {id: 1, brokerConfigGroup: b}]", "", verdict.PrincipalListener,
		},
		{
			"one broker bypasses its sidecar", "brokerConfigGroups: {a: {}}, brokers: [{id: 0, brokerConfigGroup: a}, " +
				"{id: 1, brokerConfigGroup: a, brokerConfig: {brokerAnnotations: {traffic.sidecar.istio.io/excludeInboundPorts: '9092'}}}]", "", verdict.PrincipalExcludedPort,
		},
		{"dynamic config on one broker", "brokers: [{id: 0, brokerConfig: {config: 'background.threads=20'}}]", "", verdict.PrincipalNoRoute},
		{"dynamic config with only a comment", "brokers: [{id: 0, brokerConfig: {config: '# none'}}]", "", verdict.PrincipalListener},
		{
			"per-broker super users during a phase", "brokers: [{id: 0, readOnlyConfig: 'super.users=User:a', brokerConfig: {brokerAnnotations: {sluice.dev/identity-phase: moving}}}]",
			"", verdict.PrincipalNoRoute,
		},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			_, changes, skips := mutateResource(t, kafkaCluster(test.spec, test.more), resourceSettings())
			reported := reasons(changes)
			taken := slices.Contains(reported, verdict.PrincipalListener)
			for i := range skips {
				reported = append(reported, skips[i].Reason)
			}
			if taken != (test.want == verdict.PrincipalListener) || !slices.Contains(reported, test.want) {
				t.Errorf("got %v: %+v", reported, skips)
			}
		})
	}
}

func TestKoperatorIdentityIsIdempotentOnMalformedInput(t *testing.T) {
	t.Parallel()
	for _, phase := range []string{"", "plaintext", "moving", "moved", "other"} {
		group := "brokerConfigGroups: {a: {brokerAnnotations: {sluice.dev/identity-phase: '" + phase + "'}}}, "
		for _, spec := range []string{
			"readOnlyConfig: null", "readOnlyConfig: {a: b}", "readOnlyConfig: 'authorizer.class.name=a'", "brokers: x", "brokers: [x, {id: {}}, {id: 1, brokerConfigGroup: [a]}]", "kRaft: true, brokers: [{id: 0}]",
			`readOnlyConfig: "authorizer.class.name=a\nsuper.users=User:ANONYMOUS"`, `readOnlyConfig: "listener.name.mesh.ssl.engine.factory.class=dev.sluice.kafka.MeshIdentitySslEngineFactory\\"`,
		} {
			for _, more := range []string{"", "}, x, {type: ssl, name: mesh, containerPort: 9092", "}, {type: [], name: {}, containerPort: a"} {
				root, _, _ := mutateResource(t, kafkaCluster(group+spec, more), resourceSettings())
				if _, changes, _ := mutateResource(t, string(root.AppendJSON(nil)), resourceSettings()); len(changes) != 0 {
					t.Errorf("%s %s%s: a second run changes %v", phase, spec, more, changes)
				}
			}
		}
	}
}

func TestKoperatorIdentityInShadowMode(t *testing.T) {
	t.Parallel()
	s := resourceSettings()
	s.Mode, s.Mutators = settings.Shadow, map[string]settings.Mode{"principal-builder": settings.Shadow}
	root, changes, _ := mutateResource(t, kafkaCluster("readOnlyConfig: a=b, brokers: [{id: 0}]", ""), s)
	if !slices.Contains(reasons(changes), verdict.PrincipalListener) || root.At("spec", "readOnlyConfig").Text() != "a=b" {
		t.Errorf("changed %v to %s", changes, root.AppendJSON(nil))
	}
}

func TestKoperatorGetsNoPropertyForASkippedFeature(t *testing.T) {
	t.Parallel()
	s := resourceSettings()
	s.Identity.PartitionACLs = true
	const spec = "kRaft: true, readOnlyConfig: authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer, brokers: [{id: 0, brokerConfig: {processRoles: [broker, controller]}}]"
	for image, want := range map[string]bool{"": false, ", clusterImage: 'kafka:2.13-3.4.1'": false, ", clusterImage: 'kafka:2.13-3.9.2'": true} {
		root, _, skips := mutateResource(t, kafkaCluster(spec+image, ""), s)
		skipped := slices.ContainsFunc(skips, func(skip Skip) bool { return skip.Reason == verdict.PrincipalPartitionACLsSkipped })
		if config := root.At("spec", "readOnlyConfig").Text(); strings.Contains(config, "sluice.partition.acls") != want || skipped == want {
			t.Errorf("%q: skipped: %t, and the config is\n%s", image, skipped, config)
		}
	}
}
