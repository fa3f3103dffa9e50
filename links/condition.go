package links

import (
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/mesh"
)

// rule is a parsed rule of an AuthorizationPolicy.
type rule struct {
	policy *policy
	node   *document.Node
	// The rule needs all conditions of any source, all of any operation, and all in when.
	from, to [][]*condition
	when     []*condition
	// conditions holds all of them. hasHTTP is true if any is on an attribute of HTTP requests.
	conditions []*condition
	hasHTTP    bool
}

// condition is one attribute that a rule matches on.
type condition struct {
	key             string
	values, without valueSet
	// forHTTP is true for attributes that TCP connections do not have.
	forHTTP bool
}

func (c *condition) isSet() bool { return !c.values.isEmpty() || !c.without.isEmpty() }

// valueSet holds the values of a condition. exact has those that can only match one namespace or
// service account, by that namespace or by caller.path.
type valueSet struct {
	exact    map[string][]string
	patterns []string
}

func (v *valueSet) isEmpty() bool { return len(v.exact)+len(v.patterns) == 0 }

// all returns the values, sorted.
func (v *valueSet) all() []string {
	values := slices.Clone(v.patterns)
	for _, exact := range v.exact {
		values = append(values, exact...)
	}
	slices.Sort(values)
	return values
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

func newRule(p *policy, node *document.Node) *rule {
	r := &rule{policy: p, node: node}
	for _, from := range node.Get("from").Items() {
		r.from = append(r.from, r.addFields(from.Get("source"), sources))
	}
	for _, to := range node.Get("to").Items() {
		r.to = append(r.to, r.addFields(to.Get("operation"), operations))
	}
	for _, item := range node.Get("when").Items() {
		r.when = append(r.when, r.add(item.Get("key").Text(), item.Get("values"), item.Get("notValues")))
	}
	return r
}

// addFields parses the fields of a source or operation. A field such as "notPorts" negates "ports".
func (r *rule) addFields(node *document.Node, fields map[string]string) (all []*condition) {
	for _, field := range node.Entries() {
		name, negated := strings.CutPrefix(field.Key, "not")
		if name != "" {
			name = strings.ToLower(name[:1]) + name[1:]
		}
		switch key, ok := fields[name]; {
		case ok && negated:
			all = append(all, r.add(key, nil, field))
		case ok:
			all = append(all, r.add(key, field, nil))
		}
	}
	return all
}

func (r *rule) add(key string, values, without *document.Node) *condition {
	one := &condition{key: key, values: r.newValueSet(key, values), without: r.newValueSet(key, without)}
	// The second is what the EnvoyFilter of a REST API records about a request.
	one.forHTTP = strings.HasPrefix(key, "request.") || strings.HasPrefix(key, "experimental.envoy.filters.sluice[")
	r.conditions, r.hasHTTP = append(r.conditions, one), r.hasHTTP || one.forHTTP && one.isSet()
	return one
}

func (r *rule) newValueSet(key string, list *document.Node) (set valueSet) {
	for _, value := range textsOf(list) {
		index := ""
		switch first, rest, both := strings.Cut(value, "/"); {
		case key == "source.principal" && strings.Count(rest, "/") == 3 && !strings.Contains(rest, "*"):
			index = rest
		case key == "source.namespace" && !strings.Contains(value, "*"):
			index = value
		case key == "source.serviceAccount" && both:
			index = "ns/" + first + "/sa/" + rest
		case key == "source.serviceAccount":
			index = "ns/" + r.policy.namespace + "/sa/" + value
		}
		if index == "" {
			set.patterns = append(set.patterns, value)
			continue
		}
		if set.exact == nil {
			set.exact = map[string][]string{}
		}
		set.exact[index] = append(set.exact[index], value)
	}
	return set
}

func textsOf(list *document.Node) []string {
	return strs.Of(list.Items(), func(item *document.Node) string { return item.Value })
}

// keys returns the namespaces and service accounts to which the rule is limited, or nil if it is not.
func (r *rule) keys() (keys []string) {
	for _, source := range r.from {
		at := slices.IndexFunc(source, func(one *condition) bool { return len(one.values.exact) > 0 && len(one.values.patterns) == 0 })
		if at < 0 {
			return nil
		}
		keys = slices.AppendSeq(keys, maps.Keys(source[at].values.exact))
	}
	return keys
}

// matches reports whether a rule matches the client. On a TCP port, an ALLOW rule with an HTTP
// condition never matches, and a DENY rule ignores that condition and therefore denies more. On an
// HTTP port it is the other way around, because such a rule applies to some requests only.
func (r *rule) matches(client *caller, denies bool) mesh.Answer {
	if !denies && !client.http && r.hasHTTP {
		return mesh.No
	}
	all := func(conditions []*condition) mesh.Answer {
		answer := mesh.Yes
		for _, one := range conditions {
			if !one.forHTTP {
				answer = mesh.All(answer, one.matches(client, r.policy.namespace))
			} else if denies && client.http && one.isSet() {
				return mesh.No
			}
		}
		return answer
	}
	return mesh.All(anyOf(r.from, all), anyOf(r.to, all), all(r.when))
}

// anyOf reports whether any source or operation matches, or there is none.
func anyOf(alternatives [][]*condition, matches func([]*condition) mesh.Answer) mesh.Answer {
	none := mesh.AnswerOf(len(alternatives) > 0)
	for i := 0; i < len(alternatives) && none != mesh.No; i++ {
		none = mesh.All(none, mesh.Not(matches(alternatives[i])))
	}
	return mesh.Not(none)
}

func (c *condition) matches(client *caller, policyNamespace string) mesh.Answer {
	answer := mesh.Yes
	if !c.values.isEmpty() {
		answer = client.has(c.key, &c.values, policyNamespace)
	}
	if !c.without.isEmpty() {
		answer = mesh.All(answer, mesh.Not(client.has(c.key, &c.without, policyNamespace)))
	}
	return answer
}

// path returns the client's service account as it appears in a principal.
func (c *caller) path() string { return "ns/" + c.namespace + "/sa/" + c.account }

// has reports whether the client's attribute key matches one of a set of values. policyNamespace is
// the policy's namespace.
func (c *caller) has(key string, set *valueSet, policyNamespace string) mesh.Answer {
	switch {
	case key == "destination.port":
		return mesh.AnswerOf(slices.Contains(set.patterns, strconv.Itoa(c.port)))
	case key == "source.ip", key == "remote.ip", key == "destination.ip":
		return hasPodAddress(set.patterns)
	case !strings.HasPrefix(key, "source."):
		return mesh.Unknown
	case !c.authenticated:
		return mesh.No
	case c.namespace == "":
		return mesh.Unknown
	}
	values := slices.Concat(set.exact[c.path()], set.exact[c.namespace], set.patterns)
	switch key {
	case "source.namespace":
		if c.ztunnel {
			return mesh.AnswerOf(slices.ContainsFunc(values, func(value string) bool { return wildcard(value, c.namespace) }))
		}
		return mesh.AnswerOf(slices.ContainsFunc(values, c.inNamespace))
	case "source.serviceAccount":
		return mesh.AnswerOf(slices.Contains(values, c.namespace+"/"+c.account) || c.namespace == policyNamespace && slices.Contains(values, c.account))
	case "source.trustDomain":
		return c.inEachDomain(values, inTrustDomain)
	case "source.principal":
		if c.ztunnel {
			return c.inEachDomain(values, c.isLiteralPrincipal)
		}
		return c.inEachDomain(values, c.isPrincipal)
	default:
		return mesh.Unknown
	}
}

// hasPodAddress reports whether address ranges hold that of a pod. A gateway's clients have other
// addresses, so only ranges that hold all addresses are certain.
func hasPodAddress(ranges []string) mesh.Answer {
	var set mesh.Ranges
	set.Add(strings.Join(ranges, ","))
	if set.Holds(netip.Addr{}, true) == mesh.Yes {
		return mesh.Yes
	}
	return mesh.Unknown
}
