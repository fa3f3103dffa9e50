package servers

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/sluice-dev/sluice/access"
)

// A lacking client has all required permissions but one.
type lacking struct {
	tried
	lacks access.Requirement
}

// allBut returns a client's permissions without one. Those that it implies are kept, so that the
// client gets far enough to need it.
func allBut(user string, needs []access.Requirement, i int) []access.Binding {
	left := slices.Delete(slices.Clone(needs), i, i+1)
	if lost := needs[i]; lost.Operation&(access.Read|access.Write|access.Delete|access.Alter) != 0 {
		left = append(left, access.Requirement{Operation: access.Describe, Pattern: lost.Pattern})
	}
	// Kafka rejects a producer that may write to no topic at all before it names one.
	left = append(left, access.Requirement{Operation: access.Write, Pattern: access.Pattern{Resource: access.Topic, Name: "elsewhere"}})
	return bindings(user, left)
}

// refused reports whether the broker denied a client exactly the missing permission.
func (c *lacking) refused(seen []decision) bool {
	right := access.New(bindings(c.user, []access.Requirement{c.lacks}), access.Config{})
	return slices.ContainsFunc(seen, func(d decision) bool {
		return !d.allowed && d.need.Operation == c.lacks.Operation && right.Answer(access.Requester{Principal: "User:" + c.user}, d.need).Allowed
	})
}

// mirrorAt returns a MirrorMaker to test in one of its two clusters, which are aliases of the same
// cluster.
func mirrorAt(cluster, mark string) tried {
	from, to := "A"+cluster+mark, "B"+cluster+mark
	other := map[string]string{"A": to, "B": from}[cluster]
	return tried{
		Client: access.Client{Cluster: cluster + cluster + mark}, user: "mirror-" + cluster + mark, arguments: []string{mirrorMaker},
		properties: mirror(from, to) + to + "->" + from + ".emit.heartbeats.enabled=false\nheartbeats.replication.enabled=false\n" + under(other+".", login("admin")),
	}
}

// lack returns one client per required permission, each without that permission.
func lack(t *testing.T, kind func(mark string) tried) (all []lacking, granted []access.Binding) {
	t.Helper()
	whole := kind("")
	for i := range whole.needs(t) {
		c := kind(fmt.Sprintf("-%d", i))
		needs := c.needs(t)
		all, granted = append(all, lacking{c, needs[i]}), append(granted, allBut(c.user, needs, i)...)
	}
	return all, granted
}

func TestEachMissingPermissionIsDenied(t *testing.T) {
	var clients, mirrors []lacking
	var granted []access.Binding
	for i := range kinds(t, "") {
		all, rights := lack(t, func(mark string) tried { return kinds(t, mark)[i] })
		clients, granted = append(clients, all...), append(granted, rights...)
	}
	for _, cluster := range []string{"A", "B"} {
		all, rights := lack(t, func(mark string) tried { return mirrorAt(cluster, mark) })
		mirrors, granted = append(mirrors, all...), append(granted, rights...)
	}
	made := slices.Clone(topics)
	var users []string
	for _, c := range slices.Concat(clients, mirrors) {
		users = append(users, c.user)
		if c.rest != 0 {
			made = append(made, connectTopics(c.user)...)
		}
	}
	g := anonymously(t, KafkaReleases[len(KafkaReleases)-1], "info", users...)
	g.does(t, "make "+strings.Join(made, " "), grants(t, granted), "produce orders", "consume orders readers")

	// MirrorMaker needs these only when new partitions and groups appear.
	late := func(c lacking) bool {
		return c.lacks.Operation == access.Alter && c.lacks.Resource == access.Topic || c.lacks.Operation == access.Read && strings.HasSuffix(c.lacks.Name, ".checkpoints.internal")
	}
	for _, c := range mirrors {
		if late(c) {
			clients = append(clients, c)
		}
	}
	p := g.together(t, clients)
	copied := slices.IndexFunc(clients, func(c lacking) bool { return c.lacks.Operation == access.Alter })
	g.does(t, "consume "+clients[copied].lacks.Name+" reader", "grow orders", "consume orders readings")
	g.refuses(t, clients)
	p.Stop()

	mirrors = slices.DeleteFunc(mirrors, late)
	g.together(t, mirrors)
	g.refuses(t, mirrors)
}

// together runs clients at once, in one JVM.
func (g *guarded) together(t *testing.T, all []lacking) *Process {
	t.Helper()
	directory := t.TempDir()
	write(t, directory, "log4j.properties", "%s", logging)
	in := write(t, directory, "in", "a line\n")
	var lines strings.Builder
	for _, c := range all {
		lines.WriteString(strings.Join(c.words(t, t.TempDir(), g), "\t") + "\n")
		if c.rest != 0 {
			go func() {
				for t.Context().Err() == nil && c.connect(t, in, filepath.Join(directory, c.user)) != nil {
					time.Sleep(time.Second)
				}
			}()
		}
	}
	return start(t, clientsOf(g.release.Version), directory, "-Xmx2g", clientsProgram, "together", write(t, directory, "clients", "%s", lines.String()))
}

// refuses waits until each client has been denied its missing permission.
func (g *guarded) refuses(t *testing.T, all []lacking) {
	t.Helper()
	eventually(t, "each client to be refused", func() error {
		seen := g.decisions(t)
		var missed []string
		for _, c := range all {
			if !c.refused(seen["User:"+c.user]) {
				missed = append(missed, fmt.Sprintf("%s without %s", c.user, c.lacks))
			}
		}
		if missed != nil {
			return fmt.Errorf("not denied: %s", strings.Join(missed, ", "))
		}
		return nil
	})
}
