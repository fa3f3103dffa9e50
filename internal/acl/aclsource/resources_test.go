package aclsource_test

import (
	"fmt"
	"testing"
)

func TestResourcesOfOtherTools(t *testing.T) {
	const (
		crossplane = `{apiVersion: acl.kafka.m.crossplane.io/v1alpha1, kind: AccessControlList, metadata: {name: x}, spec: {forProvider: {resourceName: dock., resourceType: Topic,
 resourcePrincipal: 'User:crane', resourceHost: '*', resourceOperation: AlterConfigs, resourcePermissionType: %s, resourcePatternTypeFilter: %s}}, status: {%s}}`
		jikkou = `{apiVersion: kafka.jikkou.io/v1beta2, kind: KafkaPrincipalAuthorization, metadata: {name: 'User:crane', annotations: {%s}},
 spec: {acls: [{type: DENY, operations: [WRITE], resource: {type: transactional_id, pattern: tx, patternType: %s}}]}}`
	)
	for manifest, want := range map[string]string{
		fmt.Sprintf(crossplane, "Allow", "Prefixed", ""):                                             "crane may AlterConfigs topics dock.*",
		fmt.Sprintf(crossplane, "Allow", "Literal", "conditions: [{type: Synced, status: 'False'}]"): "maybe crane may AlterConfigs topic dock.",
		fmt.Sprintf(crossplane, "Deny", "Literal", ""):                                               "maybe crane may not AlterConfigs topic dock.; maybe crane may AlterConfigs topic dock.",
		fmt.Sprintf(crossplane, "Allow", "Match", ""):                                                "error: unknown pattern type",
		fmt.Sprintf(jikkou, "", "PREFIXED"):                                                          "crane may not Write transactional-ids tx*",
		fmt.Sprintf(jikkou, "jikkou.io/delete: true", "LITERAL"):                                     "maybe crane may not Write transactional-id tx",
		fmt.Sprintf(jikkou, "", "MATCH"):                                                             "error: regular expression",

		"{apiVersion: aiven.io/v1alpha1, kind: KafkaNativeACL, spec: {}}":                                                                                          "error: cannot read",
		"{apiVersion: cluster.redpanda.com/v1alpha2, kind: User, spec: {authorization: {acls: []}}}":                                                               "error: cannot read",
		"{apiVersion: template.openshift.io/v1, kind: Template, objects: [{apiVersion: kafka.strimzi.io/v1, kind: KafkaUser, spec: {authorization: {acls: []}}}]}": "error: cannot read",
		"{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, spec: {values: {commands: ['kafka-acls.sh --add --topic a']}}}":                                "error: cannot read",
		"{apiVersion: v1, kind: ConfigMap, data: {run: 'kafka-acls.sh --add --topic a'}}":                                                                          "doubt: no pod in the input",
		"{apiVersion: v1, kind: ConfigMap, data: {run: '# kafka-acls.sh --add --topic a'}}":                                                                        "nothing",
		"{apiVersion: v1, kind: ConfigMap, data: {run: 'consul acl create'}}":                                                                                      "nothing",
		"{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, spec: {values: {users: [{acls: [{topic: a}]}]}}}":                                              "error: cannot read",
		"{apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization, spec: {patches: [{target: {kind: KafkaUser}}]}}":                                        "error: cannot read",
		`{apiVersion: argoproj.io/v1alpha1, kind: Application, spec: {source: {helm: {values: "acls:\n- topic: a"}}}}`:                                             "error: cannot read",
		"{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, spec: {values: {acls: [{src: admins, action: accept}]}}}":                                      "nothing",
		"{apiVersion: ec2.aws.upbound.io/v1beta1, kind: NetworkACL, spec: {}}":                                                                                     "nothing",
	} {
		t.Run(want, func(t *testing.T) { expect(t, summary(read(t, manifest, "")), want) })
	}
}
