package connections

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/verdict"
)

// isOther reports whether a connection is neither to Kafka nor to ZooKeeper.
func isOther(c *pipeline.Connection) bool { return c.Protocol == links.OtherProtocol }

var listHeader = []string{"ANSWER", "FROM", "TO", "REASON"}

// writeList prints a row for each connection to Kafka or ZooKeeper, and one line for all others.
func (q *options) writeList(all []*pipeline.Connection) error {
	if rows := mergeRows(slices.DeleteFunc(slices.Clone(all), isOther)); len(rows) > 0 {
		if err := q.WriteTable(listHeader, rows); err != nil {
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
	notes.WriteString(formatAssumptions(assumptions))
	if notes.Len() == 0 {
		return nil
	}
	_, err := fmt.Fprint(q.Stdout, "\n", notes.String())
	return err
}

// maxAssumptions bounds the assumptions below a list.
const maxAssumptions = 8

func formatAssumptions(assumptions []string) string {
	if len(assumptions) == 0 {
		return ""
	}
	return "assuming:\n  - " + strings.Join(assumptions, "\n  - ") + "\n"
}

// mergeRows returns one row for the connections of a client that have the same Service, port and result.
func mergeRows(all []*pipeline.Connection) (rows [][]string) {
	type key struct {
		from, server verdict.Object
		service      *document.Node
		port         int
		answer       mesh.Answer
		reason       string
	}
	type merged struct {
		row       []string
		addresses map[string]bool
	}
	seen := map[key]*merged{}
	for _, one := range all {
		k := key{from: one.From.Object, port: one.Port, answer: one.Answer, reason: cmp.Or(one.Because, principalSuffix(one))}
		if k.server.Name = one.To; one.Server != nil {
			k.server, k.service = one.Server.Object, one.Hops[0].In.Root
		}
		before := seen[k]
		if before == nil {
			before = &merged{[]string{string(one.Answer), one.From.Object.String(), one.To, k.reason}, map[string]bool{}}
			seen[k], rows = before, append(rows, before.row)
		}
		if before.addresses[one.To] = true; len(before.addresses) > 1 {
			first, _, _ := strings.Cut(before.row[2], " ")
			before.row[2] = fmt.Sprintf("%s (+%d)", first, len(before.addresses)-1)
		}
	}
	return rows
}

// summarizeOthers counts the other connections, and names the first that fails.
func summarizeOthers(all []*pipeline.Connection) string {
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
