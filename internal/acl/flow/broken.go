package flow

import (
	"slices"

	"github.com/sluice-dev/sluice/internal/acl/aclusage"
	"github.com/sluice-dev/sluice/mesh"
)

// assign groups the connections by cluster. The last group has those that belong to none.
func assign(clusters []*rights, connections []Connection) [][]Connection {
	groups := make([][]Connection, len(clusters)+1)
	var stray []Connection
	for _, one := range connections {
		at := slices.IndexFunc(clusters, func(r *rights) bool { return r.has(one.Server) })
		if at < 0 {
			stray = append(stray, one)
		} else if !clusters[at].has(one.From) {
			one.Principal = clusters[at].intended(&one)
			groups[at] = append(groups[at], one)
		}
	}
	// A client with a wrong address is drawn where its ACLs are.
	groups[len(clusters)] = slices.DeleteFunc(stray, func(one Connection) (placed bool) {
		for at, cluster := range clusters {
			arrives := func(other Connection) bool { return other.From == one.From && other.Server.Name != "" }
			if moved := one; one.Server.Name == "" && !slices.ContainsFunc(groups[at], arrives) {
				if moved.Principal = cluster.intended(&one); moved.Principal != "" {
					groups[at], placed = append(groups[at], moved), true
				}
			}
		}
		return placed
	})
	return groups
}

// intended returns a connection's principal. A broken client may have none, and then gets the one whose
// ACLs are meant for it, which would otherwise be drawn as a second client.
func (r *rights) intended(one *Connection) string {
	if one.Principal != "" || one.Answer != mesh.No {
		return one.Principal
	}
	var found []string
	for _, grant := range r.Grants {
		if grant.Object.Kind == "KafkaUser" && grant.Object.Namespace == one.From.Namespace && one.Secrets[grant.Object.Name] && len(grant.ACLs) > 0 {
			found = append(found, grant.ACLs[0].Principal)
		}
	}
	own := ""
	if r.Naming != nil {
		own = r.Naming(one.From.Namespace, one.Account)
	}
	for principal := range r.principals() {
		if namespace, name, ok := aclusage.Account(principal); principal == own || own == "" && ok && namespace == one.From.Namespace && name == one.Account {
			found = append(found, principal)
		}
	}
	if len(found) != 1 {
		return ""
	}
	return found[0]
}
