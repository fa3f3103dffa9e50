package links

import (
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
)

// condition is one attribute that an AuthorizationPolicy rule matches on.
type condition struct {
	key             string
	values, without []string
	// forHTTP is true for attributes that TCP connections do not have.
	forHTTP bool
}

// sources and operations map the fields of a rule's from and to sections to attribute keys
// (pilot/pkg/security/authz/model).
var (
	sources = map[string]string{
		"principals": "source.principal", "namespaces": "source.namespace", "serviceAccounts": "source.serviceAccount",
		"trustDomains": "source.trustDomain", "ipBlocks": "source.ip", "remoteIpBlocks": "remote.ip", "requestPrincipals": "request.auth.principal",
	}
	operations = map[string]string{"ports": "destination.port", "hosts": "request.host", "paths": "request.path", "methods": "request.method"}
)

// conditionsIn parses the fields of a source or operation. A field such as "notPorts" negates
// "ports".
func conditionsIn(node *document.Node, fields map[string]string) (all []condition) {
	for _, field := range node.Entries() {
		name, negated := strings.CutPrefix(field.Key, "not")
		if name != "" {
			name = strings.ToLower(name[:1]) + name[1:]
		}
		key, ok := fields[name]
		if !ok {
			continue
		}
		one := newCondition(key)
		if negated {
			one.without = textsOf(field)
		} else {
			one.values = textsOf(field)
		}
		all = append(all, one)
	}
	return all
}

func newCondition(key string) condition {
	return condition{key: key, forHTTP: strings.HasPrefix(key, "request.")}
}

// conditionsOf returns all conditions of a rule.
func conditionsOf(rule *document.Node) (all []condition) {
	for _, from := range rule.Get("from").Items() {
		all = append(all, conditionsIn(from.Get("source"), sources)...)
	}
	for _, to := range rule.Get("to").Items() {
		all = append(all, conditionsIn(to.Get("operation"), operations)...)
	}
	return append(all, when(rule)...)
}

func when(rule *document.Node) (all []condition) {
	for _, item := range rule.Get("when").Items() {
		one := newCondition(item.Get("key").Text())
		one.values, one.without = textsOf(item.Get("values")), textsOf(item.Get("notValues"))
		all = append(all, one)
	}
	return all
}

func textsOf(list *document.Node) (texts []string) {
	for _, item := range list.Items() {
		texts = append(texts, item.Value)
	}
	return texts
}

// matchRule reports whether a rule matches the client. On a TCP port, an ALLOW rule with an HTTP
// condition never matches. A DENY rule ignores that condition and therefore denies more.
func (p policy) matchRule(rule *document.Node, client *caller, denies bool) mesh.Answer {
	if !denies && slices.ContainsFunc(conditionsOf(rule), func(c condition) bool { return c.forHTTP && len(c.values)+len(c.without) > 0 }) {
		return mesh.No
	}
	return all(p.matchAny(rule.Get("from").Items(), "source", sources, client), p.matchAny(rule.Get("to").Items(), "operation", operations, client), p.matchAll(when(rule), client))
}

// matchAny reports whether any of a rule's sources or operations matches. An empty list matches
// everything.
func (p policy) matchAny(items []*document.Node, field string, fields map[string]string, client *caller) mesh.Answer {
	if len(items) == 0 {
		return mesh.Yes
	}
	answer := mesh.No
	for _, item := range items {
		switch p.matchAll(conditionsIn(item.Get(field), fields), client) {
		case mesh.Yes:
			return mesh.Yes
		case mesh.Unknown:
			answer = mesh.Unknown
		case mesh.No:
		}
	}
	return answer
}

// all is the three-valued AND of answers.
func all(answers ...mesh.Answer) mesh.Answer {
	switch {
	case slices.Contains(answers, mesh.No):
		return mesh.No
	case slices.Contains(answers, mesh.Unknown):
		return mesh.Unknown
	default:
		return mesh.Yes
	}
}

// matchAll reports whether the client meets all conditions.
func (p policy) matchAll(conditions []condition, client *caller) mesh.Answer {
	answer := mesh.Yes
	for _, one := range conditions {
		if one.forHTTP {
			continue
		}
		if len(one.values) > 0 {
			answer = all(answer, client.has(one.key, one.values, p.namespace))
		}
		if len(one.without) > 0 {
			answer = all(answer, opposite(client.has(one.key, one.without, p.namespace)))
		}
	}
	return answer
}

func opposite(answer mesh.Answer) mesh.Answer {
	switch answer {
	case mesh.Yes:
		return mesh.No
	case mesh.No:
		return mesh.Yes
	default:
		return answer
	}
}

// has reports whether the client's attribute key matches one of values. policyNamespace is the
// policy's namespace. The client's IP address is always unknown.
func (c *caller) has(key string, values []string, policyNamespace string) mesh.Answer {
	fits := func(fits func(value string) bool) mesh.Answer {
		if slices.ContainsFunc(values, fits) {
			return mesh.Yes
		}
		return mesh.No
	}
	if key == "destination.port" {
		return fits(func(value string) bool { return value == strconv.Itoa(c.port) })
	}
	if !strings.HasPrefix(key, "source.") || key == "source.ip" {
		return mesh.Unknown
	}
	if !c.authenticated {
		return mesh.No
	}
	if c.namespace == "" {
		return mesh.Unknown
	}
	switch key {
	case "source.namespace":
		return fits(c.inNamespace)
	case "source.serviceAccount":
		return fits(func(value string) bool {
			return value == c.namespace+"/"+c.account || value == c.account && c.namespace == policyNamespace
		})
	case "source.trustDomain":
		return c.inEachDomain(values, inTrustDomain)
	case "source.principal":
		return c.inEachDomain(values, c.isPrincipal)
	default:
		return mesh.Unknown
	}
}
