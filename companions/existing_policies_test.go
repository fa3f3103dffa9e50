package companions_test

import (
	"fmt"
	"strings"
	"testing"
)

func TestOnlyAnEnforcedPolicyControlsAccess(t *testing.T) {
	const (
		controls = "already controls access to port 9092"
		deny     = `action: DENY, rules: [{from: [{source: {namespaces: [guests]}}], to: [{operation: {ports: ["9092"]}}]}]`
	)
	for name, test := range map[string]struct {
		name, dryRun, spec string
		// says is empty if the port gets a policy.
		says string
	}{
		"enforced":                  {"guests", "false", deny, controls},
		"not a boolean":             {"guests", "later", deny, controls},
		"dry run":                   {"guests", "true", deny, ""},
		"dry run of an ALLOW":       {"guests", "True", "rules: [{}]", ""},
		"audit":                     {"guests", "false", strings.Replace(deny, "DENY", "AUDIT", 1), ""},
		"similar name":              {"log-clients-count", "true", deny, ""},
		"the generated dry run":     {"log-clients", "true", deny, "remove its annotation istio.io/dry-run to enforce it"},
		"the one that completes it": {"log-clients-9092", "true", deny, "as a dry run that denies nothing"},
	} {
		t.Run(name, func(t *testing.T) {
			policy := fmt.Sprintf("---\n{apiVersion: security.istio.io/v1, kind: AuthorizationPolicy, "+
				"metadata: {name: %s, namespace: bus, annotations: {istio.io/dry-run: %q}}, spec: {%s}}\n", test.name, test.dryRun, test.spec)
			wantPolicies(t, mixedMesh(sidecars, sidecars), policy, true, test.says == "", test.says)
		})
	}
}
