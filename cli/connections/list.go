package connections

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/system/graph"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// isOther reports whether a connection is neither to Kafka nor to ZooKeeper.
func isOther(c *graph.Connection) bool { return c.Protocol == links.OtherProtocol }

// writeRows prints a table of connections. With merge, those of a client that differ only in the address share a row.
func (q *options) writeRows(all []*graph.Connection, merge bool) error {
	header, rows := []string{"ANSWER", "ENV", "FROM", "TO", "REASON"}, q.rows(all, merge)
	if !slices.ContainsFunc(rows, func(row []string) bool { return row[1] != "" }) {
		header = slices.Delete(header, 1, 2)
		for i := range rows {
			rows[i] = slices.Delete(rows[i], 1, 2)
		}
	}
	return q.WriteTable(header, rows)
}

// leavesCluster reports whether only the listener of a host outside the cluster leaves a connection open.
// No input can settle that, so it would fail every run.
func leavesCluster(c *graph.Connection) bool {
	at := slices.IndexFunc(c.Hops, func(hop links.Hop) bool { return hop.Answer != mesh.Yes })
	return c.External && at >= 0 && c.Hops[at].Name == "listener"
}

// writeList prints a row for each connection to Kafka or ZooKeeper, and one line for all others.
func (q *options) writeList(all []*graph.Connection) error {
	if listed := slices.DeleteFunc(slices.Clone(all), isOther); len(listed) > 0 {
		if err := q.writeRows(listed, true); err != nil {
			return err
		}
	} else if _, err := fmt.Fprintln(q.Stdout, "No connections to Kafka or ZooKeeper were found."); err != nil {
		return err
	}
	var notes strings.Builder
	if others := summarizeOthers(all); others != "" {
		notes.WriteString(others + "\n")
	}
	var assumptions []string
	seen := map[string]bool{}
	for _, one := range all {
		for _, assumption := range one.Assumptions {
			if !isOther(one) && !seen[assumption] {
				seen[assumption], assumptions = true, append(assumptions, assumption)
			}
		}
	}
	if len(assumptions) > maxAssumptions {
		assumptions = append(assumptions[:maxAssumptions], fmt.Sprintf("%d more things, which -o json lists", len(assumptions)-maxAssumptions))
	}
	notes.WriteString(app.Notes(assumptions, ""))
	if notes.Len() == 0 {
		return nil
	}
	_, err := fmt.Fprint(q.Stdout, "\n", notes.String())
	return err
}

// maxAssumptions bounds the assumptions below a list.
const maxAssumptions = 8

// rows returns one row for the connections of a client that have the same server, port and result, in any environment.
func (q *options) rows(all []*graph.Connection, merge bool) (rows [][]string) {
	type key struct {
		from, server, service verdict.Object
		port                  int
		answer                mesh.Answer
		reason                string
	}
	type merged struct{ row, addresses, environments []string }
	seen := map[key]*merged{}
	for _, one := range all {
		k := key{from: one.From.Object, port: one.Port, answer: one.Answer, reason: cmp.Or(one.Because, principalSuffix(one))}
		if k.server.Name = one.To; one.Server != nil && merge {
			k.server, k.service = one.Server.Object, workload.Identify(one.Hops[0].In.Root)
		}
		before := seen[k]
		if before == nil {
			before = &merged{row: []string{string(one.Answer), "", one.From.Object.String(), one.To, k.reason}}
			seen[k], rows = before, append(rows, before.row)
		}
		if !slices.Contains(before.addresses, one.To) {
			before.addresses = append(before.addresses, one.To)
		}
		if name := q.environmentOf[one]; !slices.Contains(before.environments, name) {
			before.environments = append(before.environments, name)
		}
		before.row[1], before.row[3] = abridge(before.environments, 3), abridge(before.addresses, 1)
	}
	return rows
}

// abridge joins the first names, and counts the others.
func abridge(names []string, shown int) string {
	if len(names) <= shown {
		return strings.Join(names, ",")
	}
	return fmt.Sprintf("%s (+%d)", strings.Join(names[:shown], ","), len(names)-shown)
}

// summarizeOthers counts the other connections, and names the first that fails.
func summarizeOthers(all []*graph.Connection) string {
	counts, seen, example := map[mesh.Answer]int{}, map[string]bool{}, ""
	for _, one := range all {
		name := one.From.Object.String() + " to " + one.To
		if !isOther(one) || seen[name] {
			continue
		}
		seen[name] = true
		if counts[one.Answer]++; one.Answer == mesh.No && example == "" {
			example = " (" + name + ")"
		}
	}
	var parts []string
	for _, answer := range []mesh.Answer{mesh.No, mesh.Unknown, mesh.Yes} {
		if counts[answer] > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", counts[answer], answer))
		}
	}
	if len(parts) == 0 {
		return ""
	}
	if counts[mesh.No] > 1 {
		example = strings.Replace(example, "(", "(first: ", 1)
	}
	parts[0] += example
	return "Other connections: " + strings.Join(parts, ", ") + "; -o json lists them."
}

// sortConnections sorts those to Kafka and ZooKeeper first, then failing before unknown ones, then by
// client and address.
func sortConnections(all []*graph.Connection) {
	slices.SortStableFunc(all, func(a, b *graph.Connection) int {
		if isOther(a) != isOther(b) {
			return map[bool]int{true: 1, false: -1}[isOther(a)]
		}
		return cmp.Or(links.Compare(a.Answer, b.Answer), cmp.Compare(a.From.Object.Namespace, b.From.Object.Namespace),
			cmp.Compare(a.From.Object.Name, b.From.Object.Name), cmp.Compare(a.To, b.To))
	})
}
