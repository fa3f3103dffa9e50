package access

import (
	"testing"
)

func TestCommandAndUserRule(t *testing.T) {
	const call = `kafka-acls.sh --bootstrap-server "$BOOTSTRAP" --add `
	for _, test := range []struct {
		binding       Binding
		command, rule string
	}{
		{allow("User:CN=a", Read|Describe, Topic, "orders"), call + "--allow-principal User:CN=a --operation Read --operation Describe --topic orders",
			"- {resource: {type: topic, name: orders}, operations: [Read, Describe]}"},
		{allow(Everybody, All, Group, "*").denied().from("10.0.0.1"), call + "--deny-principal 'User:*' --deny-host 10.0.0.1 --operation All --group '*'",
			"- {type: deny, resource: {type: group, name: '*'}, operations: [All], host: '10.0.0.1'}"},
		{allow("User:a", Write, TransactionalID, "yes").prefixed(), call + "--allow-principal User:a --operation Write --transactional-id yes --resource-pattern-type prefixed",
			"- {resource: {type: transactionalId, name: 'yes', patternType: prefix}, operations: [Write]}"},
		{allow("User:O'Neill", Alter, Cluster, ClusterName), call + `--allow-principal 'User:O'\''Neill' --operation Alter --cluster`,
			"- {resource: {type: cluster}, operations: [Alter]}"},
		{allow("User:a", CreateTokens, User, "User:b"), call + "--allow-principal User:a --operation CreateTokens --user-principal User:b", ""},
		{allow("User:a", Write, Group, "g"), "", "- {resource: {type: group, name: g}, operations: [Write]}"},
		{allow("User:a", Alter, Cluster, "*"), "", ""},
	} {
		if got, err := Command(test.binding, "add"); got != test.command || (err == nil) != (test.command != "") {
			t.Errorf("%s: got the command\n%s, %v, want\n%s", test.binding, got, err, test.command)
		}
		if got, err := UserRule(test.binding); got != test.rule || (err == nil) != (test.rule != "") {
			t.Errorf("%s: got the rule\n%s, %v, want\n%s", test.binding, got, err, test.rule)
		}
	}
}

func TestMerge(t *testing.T) {
	x := New([]Binding{
		allow("User:a", Read, Topic, "t"), allow("User:a", Write, Topic, "t"), allow("User:b", Read, Topic, "t"),
		allow("User:a", Alter, Topic, "t").denied(), allow("User:a", Alter, Topic, "t").from("10.0.0.1"),
	}, Config{})
	if got := Merge(x.Bindings()); len(got) != 4 || got[0].Operation != Read|Write {
		t.Errorf("got %v", got)
	}
}
