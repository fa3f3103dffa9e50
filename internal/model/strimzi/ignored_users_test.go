package strimzi_test

import (
	"testing"

	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings/surroundingstest"
)

func TestAnIgnorePatternHasToMatchEveryServiceAccountAsAWhole(t *testing.T) {
	t.Parallel()
	around := surroundingstest.Files(t, "{apiVersion: v1, kind: ConfigMap, metadata: {name: c, namespace: bus}, data: {all: 'spiffe:.+', few: ANONYMOUS}}")
	for variable, want := range map[string]mesh.Answer{
		"value: 'spiffe://.*'":                              mesh.Yes,
		"value: 'spiffe|spiffe://.*?'":                      mesh.Yes,
		`value: '^\*|ANONYMOUS$|spiffe://.*'`:               mesh.Yes,
		"value: '(?!CN).+|spiffe://.*'":                     mesh.Yes,
		"valueFrom: {configMapKeyRef: {name: c, key: all}}": mesh.Yes,
		"value: ''":                                           mesh.No,
		"value: 'spiffe://'":                                  mesh.No,
		"value: 'spiffe://[a-z./]+'":                          mesh.No,
		"value: 'spiffe://other.example/.*'":                  mesh.No,
		"valueFrom: {configMapKeyRef: {name: c, key: few}}":   mesh.No,
		"value: '(?!CN).+'":                                   mesh.Unknown,
		"value: 'a)|(.*'":                                     mesh.Unknown,
		"valueFrom: {configMapKeyRef: {name: x, key: all}}":   mesh.Unknown,
		"valueFrom: {secretKeyRef: {name: secret, key: all}}": mesh.Unknown,
	} {
		kafka := documenttest.Parse(t, "{spec: {entityOperator: {template: {userOperatorContainer: {env: [{name: STRIMZI_IGNORED_USERS_PATTERN, "+variable+"}]}}}}}")
		if got := strimzi.ReadIgnoredUsers(t.Context(), kafka, "bus", around).IgnoresServiceAccounts("cluster.local"); got != want {
			t.Errorf("%s: got %s, want %s", variable, got, want)
		}
	}
}
