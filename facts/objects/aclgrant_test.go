package objects_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/surroundings"
)

func TestIneffectiveGrantIsReportedOnce(t *testing.T) {
	const user = "apiVersion: kafka.strimzi.io/v1\nkind: KafkaUser\nmetadata: {name: alice, namespace: kafka}\nspec: {authorization: {type: simple, acls: [%s]}}\n"
	const all = "{resource: {type: topic, name: '*'}, operations: [Read, Describe]}"
	tests := []struct {
		name, acls string
		want       []string
	}{
		{"covered by a broader grant", all + ", {resource: {type: topic, name: t}, operations: [Describe, Write, Read]}", []string{"Describe, Read of t, twice false"}},
		{"duplicate", all + ", " + all, []string{"Read, Describe of *, twice true"}},
		{"two grants", all + ", {resource: {type: topic, name: t}, operation: Read}, {resource: {type: topic, name: u}, operation: Read}", []string{"Read of t, twice false", "Read of u, twice false"}},
		{"duplicate and a broader grant", "{resource: {type: topic, name: t}, operation: Read}, {resource: {type: topic, name: t}, operation: Read}, " + all,
			[]string{"Read of t, twice false", "Read of t, twice false"}},
		{"a deny", "{type: deny, resource: {type: topic, name: t}, operation: All}, {resource: {type: topic, name: t}, operations: [Read, Write]}", []string{"Read, Write of t, twice false"}},
		{"partial duplicate", "{resource: {type: topic, name: t}, operations: [Read, Describe]}, {resource: {type: topic, name: t}, operations: [Write, Describe]}", nil},
		{"implied by a broader grant", "{resource: {type: topic, name: '*'}, operation: Read}, {resource: {type: topic, name: t}, operation: Describe}", []string{"Describe of t, twice false"}},
		{"duplicate next to another operation", "{resource: {type: topic, name: '*'}, operation: Read}, {resource: {type: topic, name: t}, operations: [Describe, Write]}", nil},
		{"no redundancy", all, nil},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			var got []string
			for _, sheet := range policies.ObjectFacts(t.Context(), factstest.Read(t, fmt.Sprintf(user, test.acls)).Root, "kafka", surroundings.None{}) {
				if values := factstest.Named(sheet); sheet.Subject == facts.ACL && values["void_operations"] != "" {
					got = append(got, fmt.Sprintf("%s of %s, twice %v", values["void_operations"], values["resource_name"], values["written_twice"]))
				}
			}
			if !slices.Equal(got, test.want) {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}

func TestMutatingOperations(t *testing.T) {
	const user = "apiVersion: kafka.strimzi.io/v1\nkind: KafkaUser\nmetadata: {name: alice, namespace: kafka}\nspec: {authorization: {type: simple, acls: [{resource: {type: %s, name: '*'}, operations: [%s]}]}}\n"
	for _, test := range []struct{ resource, operations, want string }{
		{"topic", "Read, Write, Describe, Delete", "Write, Delete"},
		{"topic", "Read, Describe", ""},
		{"group", "Describe, Read, Delete", "Read, Delete"},
		{"group", "Describe, Write, Alter", ""},
		{"transactionalId", "Write", ""},
	} {
		var got []string
		for _, sheet := range policies.ObjectFacts(t.Context(), factstest.Read(t, fmt.Sprintf(user, test.resource, test.operations)).Root, "kafka", surroundings.None{}) {
			if changes := factstest.Named(sheet)["changes"]; sheet.Subject == facts.ACL && changes != "" {
				got = append(got, changes.(string))
			}
		}
		if strings.Join(got, "; ") != test.want {
			t.Errorf("%s on every %s changes %q, want %q", test.operations, test.resource, got, test.want)
		}
	}
}
