package servers

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/access"
)

// decided matches a line of the authorizer's log.
var decided = regexp.MustCompile(`Principal = (\S+) is (Allowed|Denied) operation = (\w+) from host = \S+ on resource = (\w+):\w+:(\S+) for request`)

type decision struct {
	allowed bool
	need    access.Requirement
}

// decisions returns a node's distinct authorization decisions by principal.
func (g *guarded) decisions(t *testing.T) map[string][]decision {
	t.Helper()
	seen, all := map[string]bool{}, map[string][]decision{}
	for _, line := range decided.FindAllStringSubmatch(g.process.said(t), -1) {
		if seen[line[0]] {
			continue
		}
		seen[line[0]] = true
		operation, unknown := access.OperationNamed(line[3])
		resource, other := access.ResourceNamed(line[4])
		if unknown != nil || other != nil {
			t.Fatal(line[0])
		}
		all[line[1]] = append(all[line[1]], decision{line[2] == "Allowed", access.Requirement{Operation: operation, Pattern: access.Pattern{Resource: resource, Name: line[5]}}})
	}
	return all
}

// bindings returns ACLs that grant what a client needs.
func bindings(user string, needs []access.Requirement) (all []access.Binding) {
	for _, need := range needs {
		all = append(all, access.Binding{Pattern: need.Pattern, Principal: "User:" + user, Host: "*", Operation: need.Operation})
	}
	return all
}

// asks waits until each permission has been used for a request that would otherwise be denied. No
// other request may have been denied.
func (g *guarded) asks(t *testing.T, c *tried, needs []access.Requirement) {
	t.Helper()
	granted := bindings(c.user, needs)
	eventually(t, "the broker to be asked for all", func() error {
		seen := g.decisions(t)["User:"+c.user]
		var idle []access.Binding
		for i, right := range granted {
			others := access.New(slices.Delete(slices.Clone(granted), i, i+1), access.Config{})
			if !slices.ContainsFunc(seen, func(d decision) bool {
				return d.allowed && !others.Answer(access.Requester{Principal: right.Principal}, d.need).Allowed
			}) {
				idle = append(idle, right)
			}
		}
		if idle != nil {
			return fmt.Errorf("unused permissions: %v", idle)
		}
		return nil
	})
	for _, d := range g.decisions(t)["User:"+c.user] {
		if !d.allowed && d.need.Operation&c.without == 0 {
			t.Errorf("%s needs %s on %s, too", c.user, d.need.Operation, d.need.Pattern)
		}
	}
}

func TestRequiredPermissionsAreSufficientAndUsed(t *testing.T) {
	for _, r := range matrix(KafkaReleases) {
		t.Run(r.Version, func(t *testing.T) {
			all := kinds(t, "")
			var users []string
			var granted []access.Binding
			needs := make([][]access.Requirement, len(all))
			for i := range all {
				needs[i] = all[i].needs(t)
				users, granted = append(users, all[i].user), append(granted, bindings(all[i].user, needs[i])...)
			}
			g := anonymously(t, r, "debug", users...)
			g.does(t, "make "+strings.Join(append(connectTopics("worker"), topics...), " "), grants(t, granted))
			for i, c := range all {
				t.Run(c.user, func(t *testing.T) {
					directory := t.TempDir()
					p := start(t, clientsOf(r.Version), directory, append([]string{clientsProgram}, c.words(t, directory, g)...)...)
					switch {
					case c.rest != 0:
						c.copies(t)
					case c.into != "":
						g.arrives(t, c.into)
					default:
						worked(t, p)
					}
					g.asks(t, &c, needs[i])
					p.Stop()
				})
			}
		})
	}
}
