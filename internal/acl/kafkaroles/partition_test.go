package kafkaroles

import (
	"strings"
	"testing"
)

// outcomeOf returns the ACLs of some objects, without their principal, and their problems.
func outcomeOf(t *testing.T, objects ...string) (acls, problems string) {
	t.Helper()
	var granted, reported []string
	for _, outcome := range parse(t, objects...).Resolve(target).Outcomes {
		for _, b := range outcome.ACLs {
			granted = append(granted, b.Operation.String()+" "+b.Pattern.String())
		}
		for _, problem := range outcome.Problems {
			reported = append(reported, problem.Err.Error())
		}
	}
	return strings.Join(granted, ", "), strings.Join(reported, "\n")
}

func TestPartitionsInRules(t *testing.T) {
	for _, test := range []struct{ resources, name, verbs, acls, problem string }{
		{"topics", "orders#3", "read, write", "Read partition orders#3, Write partition orders#3", ""},
		{"topics", "orders#0", "'*'", "All partition orders#0", ""},
		{"topics", "orders#3", "describe, read", "Describe partition orders#3, Read partition orders#3", ""},
		{"topics", "orders#3", "describe", "Describe partition orders#3", "grant describe on the topic orders in another rule"},
		{"topics", "orders#3", "read, delete", "Read partition orders#3, Delete partition orders#3", "only read and write apply to the partition orders#3"},
		{"topics", "orders#03", "read", "Read topic orders#03", "without leading zeros"},
		{"topics", "orders#1-3", "read", "Read topic orders#1-3", "one number"},
		{"topics", "orders#*", "read", "Read topics orders#*", `"orders#*" names no partition, because partitions have no wildcards`},
		{"topics, groups", "orders*#3", "write", "Write topic orders*#3", "no wildcards"},
		{"groups", "app#1", "read, delete", "Read group app#1, Delete group app#1", ""}, // a legal group name
		{"topics, groups", "orders#3", "read", "Read partition orders#3, Read group orders#3", ""},
	} {
		rule := "resources: [" + test.resources + "], resourceNames: ['" + test.name + "'], verbs: [" + test.verbs + "]"
		acls, problems := outcomeOf(t, role("bus", "r", rule), binding("bus", "r", till))
		if acls != test.acls || !strings.Contains(problems, test.problem) || (problems == "") != (test.problem == "") {
			t.Errorf("%s: got %q with %q, want %q with %q", rule, acls, problems, test.acls, test.problem)
		}
	}
}

func TestDelegatedPartitions(t *testing.T) {
	for given, want := range map[string]string{
		"orders":    "orders#3 orders#30 orders",
		"ord*":      "orders#3 orders#30 orders orders2#3",
		"*":         "orders#3 orders#30 orders orders2#3",
		"orders#3":  "orders#3",
		"orders#3*": "",
		"orders#*":  "",
		"order":     "",
	} {
		acls, _ := outcomeOf(t,
			role("bus", "shop", "resources: [topics], resourceNames: ['"+given+"'], verbs: [grant]"), delegation[1],
			role("shop", "r", "resources: [topics], resourceNames: ['orders#3', 'orders#30', orders, 'orders2#3', 'orders#3*'], verbs: [read]"), binding("shop", "r", till))
		// A prefix that contains # grants nothing, so it does not matter who may write it.
		got := strings.NewReplacer("Read topic ", "", "Read partition ", "", ", Read topics orders#3*", "", ",", "").Replace(acls)
		if got != want {
			t.Errorf("given %s, the team grants %q, want %q", given, got, want)
		}
	}
}

func TestOnlyKafkasNamespaceLetsEveryoneReadAPartition(t *testing.T) {
	const everyone = "kind: Group, name: 'system:authenticated'"
	for _, test := range []struct {
		namespace, name, verbs, subject, acls string
		refused                               bool
	}{
		{"shop", "shop.a#1", "read, write", everyone, "Write partition shop.a#1", true},
		{"shop", "shop.a#1", "'*'", everyone, "", true},
		{"shop", "shop.a#1", "read", "kind: User, name: 'User:*'", "", true},
		{"shop", "shop.a#1", "read", till, "Read partition shop.a#1", false},
		{"shop", "shop.a", "read", everyone, "Read topic shop.a", false},
		{"bus", "shop.a#1", "read", everyone, "Read partition shop.a#1", false},
	} {
		acls, problems := outcomeOf(t, delegation[0], delegation[1],
			role(test.namespace, "r", "resources: [topics], resourceNames: ['"+test.name+"'], verbs: ["+test.verbs+"]"), binding(test.namespace, "r", test.subject))
		if acls != test.acls || strings.Contains(problems, "only Kafka's namespace, bus, may grant read") != test.refused {
			t.Errorf("%+v: got %q with %q", test, acls, problems)
		}
	}
}
