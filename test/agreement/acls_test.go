package agreement

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// grantee is a principal, the subject of a RoleBinding that stands for it, and the rule that reports it.
type grantee struct{ principal, subject, rule string }

var grantees = []grantee{
	{"User:*", "{kind: Group, name: 'system:authenticated'}", "acl/wildcard-principal"},
	{"User:ANONYMOUS", "{kind: User, name: 'User:ANONYMOUS'}", "acl/anonymous-principal"},
	{"User:spiffe://cluster.local/ns/shop/sa/default", "{kind: ServiceAccount, namespace: shop, name: default}", "acl/default-account"},
	{"User:spiffe://cluster.local/ns/shop/sa/till", "{kind: ServiceAccount, namespace: shop, name: till}", ""},
}

const job = `apiVersion: batch/v1
kind: Job
metadata: {name: setup, namespace: bus}
spec:
  template:
    spec:
      restartPolicy: Never
      volumes: [{name: scripts, configMap: {name: scripts}}]
      containers:
        - name: setup
          image: apache/kafka:4.3.1
          volumeMounts: [{name: scripts, mountPath: /scripts}]
          command: %s
---
apiVersion: v1
kind: ConfigMap
metadata: {name: scripts, namespace: bus}
data: {setup.sh: %q}
`

const addACL = "/opt/kafka/bin/kafka-acls.sh --bootstrap-server kafka:9092 --add --operation Write --topic %s --allow-principal %s\n"

// formats write the same permission, Write on a topic, in each way that Sluice reads.
var formats = map[string]func(topic string, to []grantee) string{
	"command": func(topic string, to []grantee) string {
		return fmt.Sprintf(job, fmt.Sprintf("[sh, -c, %q]", commands(topic, to)), "true")
	},
	"mounted script": func(topic string, to []grantee) string {
		return fmt.Sprintf(job, "[sh, /scripts/setup.sh]", commands(topic, to))
	},
	"loop": func(topic string, to []grantee) string {
		list := each(to, " ", func(g grantee) string { return "'" + g.principal + "'" })
		return fmt.Sprintf(job, "[sh, /scripts/setup.sh]", "for who in "+list+"; do\n"+fmt.Sprintf(addACL, topic, `"$who"`)+"done\n")
	},
	"Jikkou": func(topic string, to []grantee) string {
		return "apiVersion: kafka.jikkou.io/v1beta2\nkind: KafkaPrincipalRole\nmetadata: {name: writer}\n" +
			"spec: {acls: [{type: ALLOW, operations: [WRITE], resource: {type: topic, patternType: LITERAL, pattern: " + topic + "}}]}\n" +
			each(to, "", func(g grantee) string {
				return "---\napiVersion: kafka.jikkou.io/v1beta2\nkind: KafkaPrincipalAuthorization\nmetadata: {name: '" + g.principal + "'}\nspec: {roles: [writer]}\n"
			})
	},
	"Crossplane": func(topic string, to []grantee) string {
		n := 0
		return each(to, "---\n", func(g grantee) string {
			n++
			return fmt.Sprintf("apiVersion: acl.kafka.crossplane.io/v1alpha1\nkind: AccessControlList\nmetadata: {name: acl-%d}\n"+
				"spec: {forProvider: {resourcePrincipal: '%s', resourceHost: '*', resourceType: Topic, resourceName: %s, "+
				"resourcePatternTypeFilter: Literal, resourceOperation: Write, resourcePermissionType: Allow}}\n", n, g.principal, topic)
		})
	},
	"RoleBinding": func(topic string, to []grantee) string {
		return "apiVersion: rbac.authorization.k8s.io/v1\nkind: Role\nmetadata: {name: writer, namespace: bus}\n" +
			"rules: [{apiGroups: [kafka.sluice.dev], resources: [topics], resourceNames: [" + topic + "], verbs: [write]}]\n---\n" +
			"apiVersion: rbac.authorization.k8s.io/v1\nkind: RoleBinding\nmetadata: {name: writer, namespace: bus}\n" +
			"roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: writer}\nsubjects: [" + each(to, ", ", func(g grantee) string { return g.subject }) + "]\n"
	},
}

func each(all []grantee, separator string, format func(grantee) string) string {
	var texts []string
	for _, one := range all {
		texts = append(texts, format(one))
	}
	return strings.Join(texts, separator)
}

func commands(topic string, to []grantee) string {
	return each(to, "", func(g grantee) string { return fmt.Sprintf(addACL, topic, "'"+g.principal+"'") })
}

func TestEveryFormatOfACLsGetsTheSameAnswersAndFindings(t *testing.T) {
	t.Parallel()
	for n := range *setups / 6 {
		r := rand.New(rand.NewPCG(*seed+n, 2))
		var to []grantee
		var rules []string
		for _, i := range r.Perm(len(grantees))[:1+r.IntN(len(grantees))] {
			to, rules = append(to, grantees[i]), append(rules, grantees[i].rule)
		}
		rules = slices.DeleteFunc(rules, func(rule string) bool { return rule == "" })
		slices.Sort(rules)
		topic := pick(r, "orders", "shop.events", "a")
		for name, format := range formats {
			file := write(t, format(topic, to))
			holders := string(sluice(t, "who-can", "write", "topic", topic, "--acls", file))
			var reported []string
			for _, finding := range findings(t, file) {
				if rule, _, _ := strings.Cut(finding, " "); strings.HasPrefix(rule, "acl/") && rule != "acl/redundant-grant" {
					reported = append(reported, rule)
				}
			}
			if reported = slices.Compact(reported); !slices.Equal(reported, rules) {
				t.Errorf("%s, -seed %d: check reports %q, want %q", name, *seed+n, reported, rules)
			}
			for _, g := range to {
				if !strings.Contains(holders, g.principal) {
					t.Errorf("%s, -seed %d: who-can does not list %s:\n%s", name, *seed+n, g.principal, holders)
				}
			}
		}
	}
}

// who-can reads the ACLs of an object with Pipeline.Grants.
func TestRulesSeeEveryACLOfTheFixtures(t *testing.T) {
	t.Parallel()
	compared := 0
	for _, file := range fixtures(t) {
		data, err := os.ReadFile(file)
		if err != nil {
			continue // a directory
		}
		state := surroundings.NewFiles("istio-system", "")
		var requests []pipeline.Request
		for doc, err := range document.ReadObjects(document.NewFile(file, data), nil) {
			if err != nil || state.Add(doc) != nil {
				continue
			}
			for root := range workload.Objects(doc.Root) {
				requests = append(requests, pipeline.Request{Root: root, Document: doc, Facts: true, SkipMutators: true})
			}
		}
		p := pipeline.New(settings.Default(), state)
		for _, request := range requests {
			source := p.Grants(t.Context(), request)
			if source == nil {
				continue
			}
			result, _ := p.Review(t.Context(), request)
			for _, b := range source.ACLs {
				// Koperator adds ACLs of its own to each grant, such as Read on all groups.
				if compared++; !seenByRules(result.Sheets, b) && !strings.Contains(source.Object.APIVersion, "banzaicloud") {
					t.Errorf("%s: no rule sees that %s", file, b)
				}
			}
		}
	}
	if compared < 20 {
		t.Errorf("the fixtures have only %d ACLs", compared)
	}
}

func seenByRules(sheets []facts.Sheet, b access.Binding) bool {
	return slices.ContainsFunc(sheets, func(sheet facts.Sheet) bool {
		values := map[string]any{}
		for _, fact := range sheet.Facts {
			values[fact.Name] = fact.Value
		}
		return sheet.Subject == facts.ACL && values["principal"] == b.Principal && values["resource_name"] == b.Name && values["operation"] == b.Operation.String()
	})
}
