package diagnosis

import (
	"slices"

	"github.com/sluice-dev/sluice/access"
)

// maxACLs limits the number of suggested ACLs, because clients can request arbitrary resource
// names.
const maxACLs = 10_000

// Symptom is a sign that occurred in the logs.
type Symptom struct {
	Sign *Sign
	// First and Last are the first and last matching lines. FirstLog and LastLog name their logs.
	First, Last       Line
	FirstLog, LastLog string
	// Count is the number of matching lines.
	Count int
	// ACLs holds the distinct kafka-acls.sh commands that would have allowed the requests denied in
	// these lines.
	ACLs []string
}

// Symptoms collects the symptoms of one or more logs, in order of first occurrence. The zero value
// is ready to use.
type Symptoms struct {
	All []*Symptom

	bySign map[*Sign]*Symptom
	acls   map[access.Binding]bool
}

// Add records a line. It returns the symptom if this is its first occurrence, and the kafka-acls.sh
// command that the line suggests if that is new.
func (s *Symptoms) Add(log string, line Line) (fresh *Symptom, acl string) {
	seen, known := s.bySign[line.Sign]
	if !known {
		seen = &Symptom{Sign: line.Sign, First: line, FirstLog: log}
		if s.bySign == nil {
			s.bySign = map[*Sign]*Symptom{}
		}
		s.bySign[line.Sign] = seen
		s.All = append(s.All, seen)
	}
	seen.Count++
	seen.Last, seen.LastLog = line, log
	if acl = s.aclOf(line.Text); acl != "" {
		seen.ACLs = append(seen.ACLs, acl)
	}
	if known {
		return nil, acl
	}
	return seen, acl
}

// aclOf returns the command that adds the missing ACL, or removes the Deny ACL, for an authorizer
// denial. It returns "" for other lines and for ACLs that were already suggested.
func (s *Symptoms) aclOf(line string) string {
	b, ok := access.ReadDenial(line)
	if !ok || s.acls[b] || len(s.acls) == maxACLs {
		return ""
	}
	if s.acls == nil {
		s.acls = map[access.Binding]bool{}
	}
	s.acls[b] = true
	verb := "add"
	if b.Deny {
		verb = "remove"
	}
	command, err := access.Command(b, verb)
	if err != nil {
		return "" // kafka-acls.sh cannot express this ACL
	}
	return command
}

// Sick reports whether any symptom is one that a healthy server never logs.
func (s *Symptoms) Sick() bool {
	return slices.ContainsFunc(s.All, func(seen *Symptom) bool { return seen.Sign.Normal == "" })
}
