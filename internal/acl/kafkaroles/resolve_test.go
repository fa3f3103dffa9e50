package kafkaroles

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/document"
)

func parse(t testing.TB, manifests ...string) *Objects {
	t.Helper()
	objects := &Objects{}
	for _, manifest := range manifests {
		text, err := yaml.YAMLToJSON([]byte("apiVersion: rbac.authorization.k8s.io/v1\n" + manifest))
		if err != nil {
			t.Fatal(err)
		}
		root, err := document.ParseJSON(text)
		if err != nil {
			t.Fatal(err)
		}
		objects.Add(nil, root, "")
	}
	return objects
}

func role(namespace, name, rule string) string {
	return fmt.Sprintf("kind: Role\nmetadata: {namespace: %s, name: %s}\nrules: [{apiGroups: [kafka.sluice.dev], %s}]", namespace, name, rule)
}

func binding(namespace, name, subject string) string {
	return fmt.Sprintf("kind: RoleBinding\nmetadata: {namespace: %s, name: %s}\nroleRef: {kind: Role, name: %[2]s}\nsubjects: [{%s}]", namespace, name, subject)
}

func annotated(namespace, permission, principal string) string {
	return fmt.Sprintf("kind: Role\nmetadata: {namespace: %s, name: listed, annotations: {kafka.sluice.dev/acls: %q}}", namespace,
		"Current ACLs for resource `ResourcePattern(resourceType=TOPIC, name=shop.a, patternType=LITERAL)`:\n(principal="+principal+", host=*, operation=READ, permissionType="+permission+")")
}

const till = "kind: ServiceAccount, name: till"

var target = Target{Namespace: "bus", Name: "main", Names: []string{"main", "other"}, Account: func(namespace, name string) string { return "User:" + namespace + "/" + name }}

var delegation = []string{
	role("bus", "shop", "resources: [topics, groups], resourceNames: ['shop.*', news], verbs: [grant]"),
	binding("bus", "shop", "kind: Group, name: 'system:serviceaccounts:shop'"),
}

func TestResolve(t *testing.T) {
	in := func(namespace, rule string) []string {
		return []string{role(namespace, "r", rule), binding(namespace, "r", till)}
	}
	reader := func(subject string) []string {
		return []string{role("bus", "r", "resources: [topics], resourceNames: [a], verbs: [read]"), binding("bus", "r", subject)}
	}
	for name, test := range map[string]struct {
		objects  []string
		acls     string
		problems []Reason
	}{
		"delegated name":           {in("shop", "resources: [topics], resourceNames: [shop.a, news], verbs: [read]"), "User:shop/till may Read topic shop.a, User:shop/till may Read topic news", nil},
		"delegated prefix":         {in("shop", "resources: [groups], resourceNames: ['shop.*'], verbs: ['*']"), "User:shop/till may All groups shop.*", nil},
		"wider prefix":             {in("shop", "resources: [topics], resourceNames: ['shop*', 'news*', '*', '**'], verbs: [read]"), "", []Reason{NotDelegated}},
		"no names":                 {in("shop", "resources: [topics], verbs: [read]"), "", []Reason{NotDelegated}},
		"partly delegated":         {in("shop", "resources: [topics, transactionalids], resourceNames: [shop.a], verbs: [write]"), "User:shop/till may Write topic shop.a", []Reason{NotDelegated}},
		"other team":               {in("shopping", "resources: [topics], resourceNames: [shop.a], verbs: [read]"), "", []Reason{NotDelegated}},
		"cluster in a team":        {in("shop", "resources: [clusters], verbs: [alter]"), "", []Reason{NotDelegated}},
		"cluster in Kafka's":       {in("bus", "resources: [clusters], verbs: [alter]"), "User:bus/till may Alter the cluster", nil},
		"cluster by name":          {in("bus", "resources: [clusters], resourceNames: [main], verbs: [alter]"), "", []Reason{Invalid}},
		"verb of another resource": {in("shop", "resources: [topics], resourceNames: [shop.a], verbs: [describetokens, write]"), "User:shop/till may Write topic shop.a", []Reason{Invalid}},
		"verb of neither resource": {in("bus", "resources: [topics, groups], resourceNames: [a], verbs: [clusteraction, delete]"), "User:bus/till may Delete topic a, User:bus/till may Delete group a", []Reason{Invalid}},
		"delete on the cluster":    {in("bus", "resources: [clusters], verbs: [delete]"), "User:bus/till may Delete the cluster", nil},
		"verbs per resource":       {in("bus", "resources: [topics, groups, clusters], resourceNames: [a], verbs: [write, describe]"), "User:bus/till may Write topic a, User:bus/till may Describe topic a, User:bus/till may Describe group a", nil},
		"one wrong verb":           {in("bus", "resources: [topics], resourceNames: [a], verbs: [get, read]"), "User:bus/till may Read topic a", []Reason{Invalid}},
		"only invalid names":       {in("bus", `resources: [topics], resourceNames: ['', "a\nb", `+strings.Repeat("x", 2000)+"], verbs: [read]"), "", []Reason{Invalid, Invalid, Invalid}},
		"names not a list":         {in("bus", "resources: [topics], resourceNames: a, verbs: [read]"), "", []Reason{Invalid}},
		"misspelled field":         {in("bus", "resources: [topics], resourcenames: [a], verbs: [read]"), "", []Reason{Invalid}},
		"pattern in a name":        {in("bus", "resources: [topics], resourceNames: ['*.dlq'], verbs: [read]"), "User:bus/till may Read topic *.dlq", []Reason{ImpossibleName}},
		"group as a string":        {[]string{strings.Replace(reader(till)[0], "[kafka.sluice.dev]", "kafka.sluice.dev", 1), reader(till)[1]}, "", []Reason{Invalid}},
		"misspelled apiGroups":     {[]string{strings.Replace(reader(till)[0], "apiGroups", "apiGroup", 1), reader(till)[1]}, "", []Reason{Invalid}},
		"misspelled rules":         {[]string{strings.Replace(reader(till)[0], "rules", "rule", 1), reader(till)[1]}, "", []Reason{Invalid}},
		"misspelled subjects":      {[]string{reader(till)[0], strings.Replace(reader(till)[1], "subjects", "subject", 1)}, "", []Reason{Invalid}},
		"misspelled namespace":     {reader(till + ", namspace: shop"), "", []Reason{Invalid}},
		"listed as YAML":           {[]string{"kind: Role\nmetadata: {namespace: bus, name: l, annotations: {kafka.sluice.dev/acls: [deny]}}"}, "", []Reason{Invalid}},
		"label of no Kafka":        {[]string{reader(till)[0], strings.Replace(reader(till)[1], "name: r}", "name: r, labels: {kafka.sluice.dev/cluster: mian}}", 1)}, "", []Reason{UnknownCluster}},
		"wildcard API group":       {[]string{"kind: Role\nmetadata: {namespace: bus, name: r}\nrules: [{apiGroups: ['*'], resources: ['*'], verbs: ['*']}]", binding("bus", "r", till)}, "", nil},
		"ClusterRole": {[]string{
			"kind: ClusterRole\nmetadata: {name: r}\nrules: [{apiGroups: [kafka.sluice.dev], resources: [topics], verbs: [read]}]",
			strings.Replace(binding("bus", "r", till), "kind: Role,", "kind: ClusterRole,", 1),
		}, "", []Reason{ClusterRoleUnused}},
		"delegating further": {append(in("pay", "resources: [topics], resourceNames: [shop.a], verbs: [read]"),
			role("shop", "on", "resources: [topics], resourceNames: [shop.a], verbs: [grant]"), binding("shop", "on", "kind: Group, name: 'system:serviceaccounts:pay'"),
		), "", []Reason{NotDelegated, NotDelegated}},
		"all verbs do not delegate": {append(in("pay", "resources: [topics], resourceNames: [a], verbs: [read]"),
			role("bus", "all", "resources: [topics], verbs: ['*']"), binding("bus", "all", "kind: Group, name: 'system:serviceaccounts:pay'"),
		), "", []Reason{Invalid, NotDelegated}},
		"grant to an account":  {in("bus", "resources: [topics], verbs: [grant]"), "", []Reason{Invalid}},
		"account as a user":    {reader("kind: User, name: 'system:serviceaccount:pay:app'"), "User:pay/app may Read topic a", nil},
		"Kubernetes user":      {reader("kind: User, name: 'system:kube-proxy'"), "", []Reason{Invalid}},
		"forged receipt":       {reader("kind: User, name: 'Sluice:blue/User:x'"), "", []Reason{Invalid}},
		"numeric namespace":    {reader(till + ", namespace: 4711"), "", []Reason{Invalid}},
		"everyone":             {reader("kind: Group, name: 'system:authenticated'"), "User:* may Read topic a", nil},
		"listed deny":          {[]string{annotated("bus", "DENY", "User:x")}, "User:x may not Read topic shop.a", nil},
		"listed allow":         {[]string{annotated("bus", "ALLOW", "User:x")}, "", []Reason{AllowInAnnotation}},
		"listed in a team":     {[]string{annotated("shop", "DENY", "User:x")}, "", []Reason{NotDelegated}},
		"listed receipt":       {[]string{annotated("bus", "DENY", "Sluice:blue/User:x")}, "", []Reason{Invalid}},
		"label of this Kafka":  {[]string{reader(till)[0], strings.Replace(reader(till)[1], "name: r}", "name: r, labels: {kafka.sluice.dev/cluster: main}}", 1)}, "User:bus/till may Read topic a", nil},
		"label of other Kafka": {[]string{reader(till)[0], strings.Replace(reader(till)[1], "name: r}", "name: r, labels: {kafka.sluice.dev/cluster: other}}", 1)}, "", nil},
	} {
		t.Run(name, func(t *testing.T) {
			result := parse(t, append(test.objects, delegation...)...).Resolve(target)
			var acls []string
			for _, b := range result.ACLs() {
				acls = append(acls, b.String())
			}
			var reasons []Reason
			for _, outcome := range result.Outcomes {
				for _, problem := range outcome.Problems {
					reasons = append(reasons, problem.Reason)
				}
			}
			if got := strings.Join(acls, ", "); got != test.acls || !slices.Equal(reasons, test.problems) {
				t.Errorf("got %q with %v, want %q with %v", got, reasons, test.acls, test.problems)
			}
		})
	}
}

func TestOnlyKafkasNamespaceCanMakeDeniesUnknown(t *testing.T) {
	for namespace, want := range map[string]bool{"bus": true, "shop": false} {
		if got := parse(t, annotated(namespace, "MAYBE", "User:x")).Resolve(target).DeniesUnknown; got != want {
			t.Errorf("%s: got %t", namespace, got)
		}
	}
}

func TestANewBindingCannotPushOthersOverTheLimit(t *testing.T) {
	var names []string
	for i := range 5000 {
		names = append(names, fmt.Sprint("shop.", i))
	}
	objects := parse(t, append([]string{
		role("shop", "huge", "resources: [topics], resourceNames: ["+strings.Join(names, ",")+"], verbs: [read, write, create, delete]"), binding("shop", "huge", till),
		role("shop", "old", "resources: [topics], resourceNames: [shop.a], verbs: [read]"), binding("shop", "old", till),
	}, delegation...)...)
	objects.Bindings[0].Created = time.Unix(1, 0)
	result := objects.Resolve(target)
	if last := result.Outcomes[2]; len(result.ACLs()) != 1 || last.Object.Name != "huge" || last.Problems[0].Reason != TooManyACLs {
		t.Errorf("got %d ACLs, and %v for %s", len(result.ACLs()), last.Problems, last.Object)
	}
}

func TestConflict(t *testing.T) {
	read, write := role("bus", "r", "resources: [topics], verbs: [read]"), role("bus", "r", "resources: [topics], verbs: [write]")
	for want, objects := range map[string][]string{
		"":                  {read, read, binding("bus", "r", till), binding("bus", "r", till), binding("bus", "x", till), binding("bus", "x", "kind: User, name: a")},
		"Role bus/r":        {read, write},
		"RoleBinding bus/r": {read, binding("bus", "r", till), binding("bus", "r", "kind: User, name: 'User:a'")},
	} {
		if err := parse(t, objects...).Conflict(); (err == nil) != (want == "") || err != nil && !strings.HasPrefix(err.Error(), want+":") {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestInvalidWordsCountAgainstTheLimit(t *testing.T) {
	var verbs []string
	for i := range 5000 {
		verbs = append(verbs, fmt.Sprint("verb", i))
	}
	objects := parse(t, role("team", "r", "resources: [topics], verbs: ["+strings.Join(verbs, ",")+"]"), binding("team", "r", till))
	objects.Bindings = slices.Repeat(objects.Bindings, 100)
	problems := map[Reason]int{}
	for _, outcome := range objects.Resolve(target).Outcomes {
		for _, problem := range outcome.Problems {
			problems[problem.Reason]++
		}
	}
	if problems[Invalid] != 4*maxErrors || problems[TooManyACLs] != 96 {
		t.Errorf("got %v", problems)
	}
}
