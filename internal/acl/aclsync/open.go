package aclsync

import (
	"errors"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
)

// This file handles open clusters, on which a resource without ACLs allows everything.

// ErrWouldClose is the reason for an ACL that needs Options.AllowClosing, or depends on one that does.
var ErrWouldClose = errors.New("the brokers may have allow.everyone.if.no.acl.found=true, so a first ACL would lock out all other clients")

// placeholder is the principal of an ACL that only exists as a receipt. It takes the place of a
// resource's last ACL, so that revoking access does not open the resource to everyone.
const placeholder = "Sluice:closed"

// keepClosed finds the patterns that lose their last ACL, and gives each a placeholder unless it
// may be opened.
func (p *Plan) keepClosed() {
	if len(p.Remove) == 0 {
		return
	}
	after := p.patternsAfter()
	var opened []access.Pattern
	for _, change := range p.Remove {
		if !after.cover(change.ACL.Pattern) && !change.ACL.MeansPartition() {
			opened = appendOnce(opened, change.ACL.Pattern)
		}
	}
	if p.Opens = opened; !p.options.Open || p.options.AllowOpening {
		return
	}
	kept := map[access.Binding]bool{}
	for _, pattern := range opened {
		// A pattern comes before those that it contains, and its placeholder closes them too.
		if after.cover(pattern) {
			continue
		}
		b := access.Binding{Pattern: pattern, Principal: placeholder, Host: access.Anywhere, Operation: access.Describe}
		after[pattern], kept[b] = true, true
		switch {
		case p.options.Rejected[b] != nil: // the receipts close it just as well
			for i := range p.Remove {
				p.Remove[i].Receipt = p.Remove[i].Receipt && p.Remove[i].ACL.Pattern != pattern
			}
		case !p.current[b.Receipt(p.options.Owner)]:
			p.Add = append(p.Add, Change{ACL: b, Receipt: true})
		}
	}
	slices.SortFunc(p.Add, compareChanges)
	p.Remove = slices.DeleteFunc(p.Remove, func(change Change) bool { return kept[change.ACL] || !change.Itself && !change.Receipt })
}

// appendOnce appends to a list in which equal patterns are adjacent.
func appendOnce(list []access.Pattern, pattern access.Pattern) []access.Pattern {
	if len(list) > 0 && list[len(list)-1] == pattern {
		return list
	}
	return append(list, pattern)
}

// Unguarded returns the topics that get a partition grant but have no ACL. On an open cluster, they
// stay open to all clients.
func (p *Plan) Unguarded() (topics []access.Pattern) {
	for _, change := range p.Add {
		if partition, ok := change.ACL.PartitionGrant(); ok && change.Itself {
			topics = appendOnce(topics, access.Pattern{Resource: access.Topic, Name: partition.Topic})
		}
	}
	if len(topics) == 0 {
		return nil
	}
	return slices.DeleteFunc(topics, p.patternsAfter().cover)
}

func (p *Plan) patternsAfter() patterns {
	after := patterns{}
	for _, b := range p.After() {
		after[b.Pattern] = true
	}
	return after
}

// patterns is a set of resource patterns.
type patterns map[access.Pattern]bool

// cover reports whether every resource that matches pattern also matches one in the set.
func (s patterns) cover(pattern access.Pattern) bool {
	all := access.Pattern{Resource: pattern.Resource, Name: access.Anything}
	// Kafka does not match the wildcard with a name that starts with an asterisk.
	if s[pattern] || s[all] && !strings.HasPrefix(pattern.Name, access.Anything) {
		return true
	}
	for length := 1; pattern != all && length <= len(pattern.Name); length++ {
		if s[access.Pattern{Resource: pattern.Resource, Name: pattern.Name[:length], Prefixed: true}] {
			return true
		}
	}
	return false
}

// overlap reports whether some resource matches both pattern and one in the set.
func (s patterns) overlap(pattern access.Pattern) bool {
	if s.cover(pattern) || !pattern.Prefixed && pattern.Name != access.Anything {
		return s.cover(pattern)
	}
	for other := range s {
		if pattern.Covers(other) {
			return true
		}
	}
	return false
}
