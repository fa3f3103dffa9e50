// Package lossfacts describes the Kafka permissions that a change takes from running workloads.
package lossfacts

import (
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/facts"
)

const subject facts.Subject = "lost-access"

// Rule is the ID of the built-in rule that reports a Loss.
const Rule = "acl/access-lost"

// maxNamed keeps a message within the 255 bytes of an admission warning.
const maxNamed = 3

// Class describes a Loss.
var Class = facts.Class{
	Subjects: []facts.Subject{subject},
	Meaning:  "the Kafka permissions that a change takes from one principal; only the reviewer finds these, at admission",
	Table: []facts.Row{
		facts.Text("subject", []string{string(subject)},
			"the subject name",
			func(*Loss) any { return string(subject) }, (*Loss).place),
		facts.Text("principal", nil,
			"the principal that loses the permissions",
			func(l *Loss) any { return l.Principal }, (*Loss).place),
		facts.Text("kafka_cluster", nil,
			"the Kafka cluster in which it loses them",
			func(l *Loss) any { return l.Cluster }, (*Loss).place),
		facts.Text("permissions", nil,
			"the lost permissions, such as Write on topic orders",
			func(l *Loss) any { return l.Permissions }, (*Loss).place),
		facts.Boolean("in_use",
			"whether a running workload uses the principal",
			func(l *Loss) any { return l.count() > 0 }, (*Loss).place),
		facts.Number("workload_count",
			"the number of running workloads that use the principal",
			func(l *Loss) any { return l.count() }, (*Loss).place),
		facts.Text("workloads", nil,
			"those workloads as a phrase: up to three names from the changed object's namespace, and counts of the others",
			func(l *Loss) any { return l.workloads() }, (*Loss).place),
	},
}

// Loss is what one principal may do in a Kafka cluster before a change, but not after it. Home is the
// changed object.
type Loss struct {
	facts.Home
	// Permissions is text such as "Write on topic orders".
	Principal, Cluster, Permissions string
	// Workloads are the running ones in the change's own namespace, such as "Deployment shop/checkout".
	Workloads []string
	// Elsewhere counts those in other namespaces. The author of the change may not be allowed to see their names.
	Elsewhere int
}

// Named implements facts.Instance.
func (l *Loss) Named() facts.Subject { return subject }

// Called implements facts.Instance.
func (l *Loss) Called() string { return "the access of " + l.Principal }

// Within implements facts.Instance.
func (l *Loss) Within() facts.Home { return l.Home }

func (l *Loss) place() facts.Place { return facts.At(l.Root) }
func (l *Loss) count() int         { return len(l.Workloads) + l.Elsewhere }

func (l *Loss) workloads() string {
	parts := slices.Clone(l.Workloads[:min(len(l.Workloads), maxNamed)])
	if more := len(l.Workloads) - len(parts); more > 0 {
		parts = append(parts, fmt.Sprintf("%d more", more))
	}
	if l.Elsewhere == 1 {
		parts = append(parts, "1 workload in another namespace")
	} else if l.Elsewhere > 1 {
		parts = append(parts, fmt.Sprintf("%d workloads in other namespaces", l.Elsewhere))
	}
	last := len(parts) - 1
	if last < 1 {
		return strings.Join(parts, "")
	}
	return strings.Join(parts[:last], ", ") + " and " + parts[last]
}
