package objects_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/surroundings"
)

const (
	plainListener    = "{name: apps, port: 9092, type: internal, tls: false}"
	identityListener = "{name: apps, port: 9092, type: internal, tls: true, authentication: {type: custom, listenerConfig: " +
		"{ssl.engine.factory.class: dev.sluice.kafka.MeshIdentitySslEngineFactory, principal.builder.class: dev.sluice.kafka.MeshPrincipalBuilder}}}"
)

type migratingKafka struct{ version, listeners, annotations, superUsers, variable string }

func (k migratingKafka) facts(t *testing.T, subject facts.Subject) map[string]any {
	t.Helper()
	if k.variable != "" {
		k.variable = "{name: STRIMZI_IGNORED_USERS_PATTERN, " + k.variable + "}"
	}
	manifest := fmt.Sprintf(`{apiVersion: kafka.strimzi.io/v1beta2, kind: Kafka, metadata: {name: k}, spec: {kafka: {version: %s, listeners: [%s],
		template: {pod: {metadata: {annotations: {%s}}}}, authorization: {type: simple, superUsers: [%s]}},
		entityOperator: {userOperator: {}, template: {userOperatorContainer: {env: [%s]}}}}}`, cmp.Or(k.version, "4.1.0"), k.listeners, k.annotations, k.superUsers, k.variable)
	return factstest.SheetOf(t, policies.ObjectFacts(t.Context(), factstest.Read(t, manifest).Root, "bus", surroundings.None{}), subject)
}

func TestACLRiskDuringMigration(t *testing.T) {
	const all = "value: 'spiffe://.*'"
	for kafka, want := range map[migratingKafka]string{
		{listeners: plainListener}: "",
		{listeners: plainListener, annotations: "sluice.dev/identity-phase: plaintext"}:                    "pattern",
		{listeners: plainListener, annotations: "sluice.dev/identity-phase: plaintext", variable: all}:     "",
		{listeners: plainListener, annotations: "sluice.dev/identity-phase: plaintext", version: "3.9.0"}:  "possible",
		{listeners: plainListener, annotations: "sluice.dev/identity-phase: moving"}:                       "certain",
		{listeners: plainListener, annotations: "sluice.dev/principal-builder: enforce"}:                   "possible",
		{listeners: plainListener, superUsers: "'spiffe://a/ns/b/sa/c'"}:                                   "pattern",
		{listeners: plainListener, superUsers: "'spiffe://a/x', 'spiffe://b/x'", variable: "value: .*a/x"}: "pattern",
		{listeners: identityListener}:                                                           "pattern",
		{listeners: identityListener, variable: all}:                                            "",
		{listeners: identityListener, variable: all, version: "3.9.1"}:                          "certain",
		{listeners: identityListener, variable: all, version: "4.0.0"}:                          "possible",
		{listeners: identityListener, variable: "valueFrom: {secretKeyRef: {name: a, key: b}}"}: "possible",
	} {
		if got := kafka.facts(t, facts.StrimziEntityOperator); got["acl_risk"] != want || (got["acl_risk_remedy"] == "") != (want == "") {
			t.Errorf("%+v: got %v, want %q", kafka, got, want)
		}
	}
}

func TestAnonymousIsOnlyRemovableIfNoClientCanDependOnIt(t *testing.T) {
	for kafka, open := range map[migratingKafka]string{
		{listeners: identityListener}: "",
		{listeners: identityListener + ", {name: b, tls: true, authentication: {type: scram-sha-512}}"}: "",
		{listeners: identityListener, annotations: "sluice.dev/identity-phase: moving"}:                 "When every broker",
		{listeners: identityListener + ", {name: b, tls: true}"}:                                        "listener b ",
		{listeners: identityListener + ", {name: b, tls: true, authentication: {type: custom}}"}:        "listener b ",
		{listeners: strings.Replace(identityListener, "principal.builder.class", "other", 1)}:           "listener apps ",
	} {
		kafka.superUsers = "ANONYMOUS"
		if got := kafka.facts(t, facts.StrimziSuperUser); got["anonymous_removable"] != (open == "") || !strings.Contains(got["anonymous_remedy"].(string), open) {
			t.Errorf("%+v: got %v", kafka, got)
		}
	}
}
