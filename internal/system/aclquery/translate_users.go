package aclquery

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/internal/system/graph"
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/links"
)

// This file finds the service accounts that take over the permissions of KafkaUsers.

// usage is the evidence that a workload authenticates as a principal.
type usage int

const (
	unused usage = iota
	// claimed is for a workload that names the user. Any workload can do that without having its credentials.
	claimed
	// proven is for one that does so in the KafkaUser's namespace, which has the credentials.
	proven
)

func (t *rolesTranslation) usage(client *links.Client, principal string) usage {
	inv, user := t.all.Inventory, t.all.UserOf(principal)
	home := user != nil && user.Object.Namespace == client.Object.Namespace
	var listeners []*pods.ClientListener
	for _, endpoint := range inv.Endpoints(client) {
		listeners = append(listeners, endpoint.Listener)
	}
	for _, listener := range t.listeners {
		connects := slices.Contains(listeners, listener)
		hasSecret := user != nil && listener.Cluster.Name != "" && client.Secrets[listener.SecretPrefix+user.Object.Name]
		uses := connects && (hasSecret || graph.Arrive(client, listener, inv.Users()).Principal == principal)
		if home && (uses || hasSecret) {
			return proven
		}
		if uses {
			return claimed
		}
	}
	return unused
}

// discover adds a move for each service account whose workloads all provably use one KafkaUser and no
// other. It reports the other clients of KafkaUsers, unless an argument names their account.
func (t *rolesTranslation) discover() error {
	var users []string
	for _, object := range t.all.Objects {
		if object.Principal != "" && !slices.Contains(users, object.Principal) {
			users = append(users, object.Principal)
		}
	}
	if len(users) == 0 {
		return errors.New("found no KafkaUsers for this Kafka cluster")
	}
	slices.Sort(users)
	named := slices.Clone(t.moves)
	for _, user := range users {
		var seen []string
		for _, client := range t.clients {
			if slices.Contains(seen, client.Account()) || t.usage(client, user) == unused {
				continue
			}
			seen = append(seen, client.Account())
			next := Move{user, t.principalOf(client)}
			if slices.Contains(named, next) {
				continue
			}
			if why := t.doubtAbout(client, next, users); why != "" {
				t.omit(next, fmt.Sprintf("%s; to accept that, add the arguments %s %s", why, next.From, next.To))
			} else {
				t.moves = append(t.moves, next)
			}
		}
		if len(seen) == 0 && !slices.ContainsFunc(named, func(m Move) bool { return m.From == user }) {
			t.omitted = append(t.omitted, fmt.Errorf("no Role for %s: no workload is seen to use it; keep it, or add the arguments %s NEW", t.describe(user), user))
		}
	}
	return nil
}

// doubtAbout returns why a move may give a workload permissions that it does not have, or "".
func (t *rolesTranslation) doubtAbout(client *links.Client, m Move, users []string) string {
	for _, other := range users {
		if other != m.From && slices.ContainsFunc(t.clientsOf(m.To), func(one *links.Client) bool { return t.usage(one, other) != unused }) {
			return "this service account also uses " + t.describe(other)
		}
	}
	if gains := t.newcomers(m); gains != "" {
		return gains
	}
	if t.usage(client, m.From) == claimed {
		return fmt.Sprintf("%s is in another namespace, so it is unknown whether it has the user's credentials", client.Object)
	}
	return ""
}

// newcomers describes the workloads that only get the old principal's permissions through a move, or returns "".
func (t *rolesTranslation) newcomers(m Move) string {
	var names []string
	for _, client := range t.clientsOf(m.To) {
		if client.SharesAccount() {
			return fmt.Sprintf("every pod in namespace %s without a service account of its own gains access", client.Object.Namespace)
		}
		if t.usage(client, m.From) == unused {
			names = append(names, client.Object.String())
		}
	}
	if names == nil {
		return ""
	}
	return fmt.Sprintf("this service account is also that of %s, which is not seen to use %s and gains access", strs.Abbreviate(sortedSet(names)), t.describe(m.From))
}

func (t *rolesTranslation) principalOf(client *links.Client) string {
	_, name, _ := strings.Cut(client.Account(), "/sa/")
	return t.naming(client.Object.Namespace, name)
}

// clientsOf returns the workloads whose service account has a principal.
func (t *rolesTranslation) clientsOf(principal string) []*links.Client {
	if t.byPrincipal == nil {
		t.byPrincipal = map[string][]*links.Client{}
		for _, client := range t.clients {
			t.byPrincipal[t.principalOf(client)] = append(t.byPrincipal[t.principalOf(client)], client)
		}
	}
	return t.byPrincipal[principal]
}

// describe names a principal by its KafkaUser, if it has one.
func (t *rolesTranslation) describe(principal string) string {
	if user := t.all.UserOf(principal); user != nil {
		return user.Object.String()
	}
	return principal
}

// sideEffects returns what a move changes apart from the principal, and what keeps its workloads from making it.
func (t *rolesTranslation) sideEffects(m Move) (notes []error) {
	if gains := t.newcomers(m); gains != "" {
		notes = append(notes, fmt.Errorf("%s: %s", m.To, gains))
	}
	for _, source := range t.all.Inventory.Grants {
		if user := t.all.UserOf(m.From); user != nil && source.Object == user.Object && len(source.Root.At("spec", "quotas").Entries()) > 0 {
			notes = append(notes, fmt.Errorf("the quotas of %s do not apply to %s; set client limits for it instead", source.Object, m.To))
		}
	}
	for _, client := range t.clientsOf(m.To) {
		because := ""
		for _, listener := range t.listeners {
			if !inventory.KnowsAccounts(listener) {
				continue
			}
			arrives := graph.Arrive(client, listener, nil)
			if because = arrives.Because; arrives.Principal != "" {
				because = ""
				break
			}
		}
		if because != "" && t.usage(client, m.From) != unused {
			notes = append(notes, fmt.Errorf("keep %s, because %s may be unable to use its service account: %s", t.describe(m.From), client.Object, because))
		}
	}
	return notes
}

// roleContent splits ACLs into the rules and the Deny ACLs of a Role for another principal.
func roleContent(acls []access.Binding, principal string) (needs []access.Requirement, denies []access.Binding, err error) {
	for _, b := range acls {
		if b.Host != access.Anywhere {
			return nil, nil, fmt.Errorf("the ACL %q depends on the client's address, which a Role cannot express and brokers do not see behind istio-proxy", b)
		}
		effective := b.Resource.Operations() | access.All
		if b.Resource == access.Cluster {
			effective |= access.Delete
		}
		// A Role rejects the operations that do not apply to a resource, which Kafka stores and ignores.
		switch b.Principal = principal; {
		case b.Operation&effective == 0:
		case b.Deny:
			denies = append(denies, b)
		default:
			needs = append(needs, access.Requirement{Pattern: b.Pattern, Operation: b.Operation & effective})
		}
	}
	return needs, denies, nil
}
