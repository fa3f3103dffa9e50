package kafkaroles

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/meshid/satoken"
)

// Split divides a grant into those that one sluice acl grant command each can name.
func (g *Grant) Split() (parts []Grant) {
	needs := merged(g.Needs)
	if clientWords(needs) != nil {
		return []Grant{*g}
	}
	for _, need := range needs {
		part := *g
		part.Needs = []access.Requirement{need}
		parts = append(parts, part)
	}
	return parts
}

// Command returns the shell command that prints and applies a grant from Split. cluster is the value
// of --cluster, and may be empty.
func (g *Grant) Command(cluster string) string {
	needs := merged(g.Needs)
	words := clientWords(needs)
	if words == nil {
		words = append([]string{strings.Join(verbsOf(needs[0].Operation), ",")}, resourceWords(needs[0].Pattern)...)
	}
	if namespace, name, ok := g.Subject.Account(); ok {
		words = append(words, "--as", "sa/"+name, "-n", namespace)
	} else {
		words = append(words, "--principal", g.Subject.Name)
	}
	if cluster != "" {
		words = append(words, "--cluster", cluster)
	}
	if home, _, _ := strings.Cut(cluster, "/"); g.Namespace != "" && g.Namespace != home {
		words = append(words, "--role-namespace", g.Namespace)
	}
	if g.Cluster != "" {
		words = append(words, "--cluster-label", g.Cluster)
	}
	for i, word := range words {
		words[i], _ = syntax.Quote(word, syntax.LangBash) // only fails for a null byte, which Manifest rejects
	}
	return "sluice acl grant " + strings.Join(words, " ") + " | kubectl apply -f -"
}

// OwnerAdvice says, for each owner whose approval a grant in Kafka's namespace would bypass, how to ask it
// instead. cluster is as for Command.
func (g *Grant) OwnerAdvice(all Delegations, cluster string) (advice []string) {
	own, _, isAccount := g.Subject.Account()
	owners := all.Owners(g.Needs)
	for _, owner := range slices.Sorted(maps.Keys(owners)) {
		if isAccount && owner == own {
			continue
		}
		request, how := *g, "to request it from that namespace instead"
		if request.Needs, request.Namespace = owners[owner], own; !isAccount {
			request.Namespace, how = owner, "its administrators can grant it instead"
		}
		var commands []string
		for _, part := range request.Split() {
			commands = append(commands, part.Command(cluster))
		}
		advice = append(advice, fmt.Sprintf("%s belongs to namespace %s, and a Role in Kafka's namespace grants it without its approval; %s:\n  %s",
			request.Needs[0].Pattern, owner, how, strings.Join(commands, "\n  ")))
	}
	return advice
}

// clientWords returns the arguments for the merged needs of a producer or consumer, or nil for others.
func clientWords(needs []access.Requirement) []string {
	are := func(operation access.Operations, resources ...access.Resource) bool {
		return slices.EqualFunc(needs, resources, func(need access.Requirement, resource access.Resource) bool {
			return need.Operation == operation && need.Resource == resource && !strings.HasPrefix(need.Name, "-")
		})
	}
	switch {
	case are(access.Write, access.Topic):
		return []string{"produce", nameInRule(needs[0].Pattern)}
	case are(access.Write, access.Topic, access.TransactionalID):
		return []string{"produce", nameInRule(needs[0].Pattern), "--transactional-id", nameInRule(needs[1].Pattern)}
	case are(access.Read, access.Topic, access.Group):
		return []string{"consume", nameInRule(needs[0].Pattern), "--group", nameInRule(needs[1].Pattern)}
	default:
		return nil
	}
}

func resourceWords(p access.Pattern) []string {
	switch {
	case p.Resource == access.Cluster:
		return []string{p.Resource.Word()}
	case strings.HasPrefix(p.Name, "-"): // by itself, the name would be read as a flag
		return []string{p.Resource.Word() + "/" + nameInRule(p)}
	default:
		return []string{p.Resource.Word(), nameInRule(p)}
	}
}

// GrantFor returns the grant of a missing Allow ACL to a service account, and that account's namespace. g is
// nil for other principals, whose ACLs are usually managed otherwise, and for an ACL that a Role cannot express.
func GrantFor(b access.Binding) (g *Grant, namespace string) {
	// The principal stays as it is, because its trust domain may not be that of the mesh.
	g = &Grant{Subject: access.RoleSubject{Kind: "User", Name: b.Principal}, Needs: []access.Requirement{{Operation: b.Operation, Pattern: b.Pattern}}}
	_, _, byToken := satoken.Account(b.Principal)
	if _, err := g.Manifest(); err != nil || b.Deny || !byToken && !strings.HasPrefix(b.Principal, "User:spiffe://") {
		return nil, ""
	}
	namespace, _ = AccountIn(b.Principal)
	return g, namespace
}

var spiffeAccount = regexp.MustCompile(`/ns/([^/]+)/sa/([^/]+)$`)

// AccountIn returns the service account in the principal of a token or a SPIFFE ID, or empty strings.
func AccountIn(principal string) (namespace, name string) {
	namespace, name, _ = satoken.Account(principal)
	if found := spiffeAccount.FindStringSubmatch(principal); found != nil {
		namespace, name = found[1], found[2]
	}
	if !identity.IsAccount(namespace + "/" + name) {
		return "", ""
	}
	return namespace, name
}
