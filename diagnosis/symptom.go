package diagnosis

import (
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
)

// maxACLs limits the number of suggested ACLs, because clients can request arbitrary resource
// names.
const maxACLs = 100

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
	// MoreACLs is true if further commands were left out, because there are too many.
	MoreACLs bool
}

// Symptoms collects the symptoms of one or more logs, in order of first occurrence. The zero value
// is ready to use.
type Symptoms struct {
	All []*Symptom

	bySign    map[*Sign]*Symptom
	acls      map[access.Binding]bool
	decisions map[string]bool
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
	if acl = s.aclOf(seen, line.Text); acl != "" {
		seen.ACLs = append(seen.ACLs, acl)
	}
	if known {
		return nil, acl
	}
	return seen, acl
}

// aclOf returns the command that adds the missing ACL, or removes the Deny ACL, for an authorizer
// denial. It returns "" for other lines, for normal denials, for ACLs that were already suggested, and
// beyond the limit.
func (s *Symptoms) aclOf(seen *Symptom, line string) string {
	if seen.MoreACLs || seen.Sign.Normal != "" || s.repeats(line) {
		return ""
	}
	b, ok := access.ReadDenial(line)
	if !ok || s.acls[b] {
		return ""
	}
	if seen.MoreACLs = len(s.acls) == maxACLs; seen.MoreACLs {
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

// maxDecisions limits the memory for decisions that have been read.
const maxDecisions = 1024

// repeats reports whether a line has no authorizer decision, or the same text for it as an earlier
// line. A denied client retries, and parsing costs more than all else that is done with a line.
func (s *Symptoms) repeats(line string) bool {
	_, decision, ok := strings.Cut(line, "Principal ")
	if !ok || s.decisions[decision] {
		return true
	}
	if s.decisions == nil || len(s.decisions) == maxDecisions {
		s.decisions = map[string]bool{}
	}
	s.decisions[decision] = true
	return false
}

// Sick reports whether any symptom is one that a healthy server never logs.
func (s *Symptoms) Sick() bool {
	return slices.ContainsFunc(s.All, func(seen *Symptom) bool { return seen.Sign.Normal == "" })
}
