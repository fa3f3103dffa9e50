package access

import (
	"cmp"
	"iter"
	"slices"
	"strings"
)

// PartitionOperations are the operations that a partition grant can allow.
const PartitionOperations = Read | Write | Describe

// WithPartitionACLs returns the index for brokers that have partition ACLs turned on. On others, a
// partition has only the permissions of its topic.
func (x *Index) WithPartitionACLs() *Index {
	on := *x
	on.partitionACLs = true
	return &on
}

// partitionNamed returns the partition that the name of a resource stands for, if any.
func partitionNamed(resource Resource, name string) (Partition, bool) {
	return Pattern{Resource: resource, Name: name}.Partition()
}

// decidePartition decides as the broker plugin does: grants only add to the decision on the topic.
func (x *Index) decidePartition(requester Requester, operation Operations, p Partition) Decision {
	decision := x.decide(requester, operation, Topic, p.Topic)
	if decision.Allowed || decision.By != nil || !x.partitionACLs {
		return decision
	}
	grant := x.grantOn(requester.Principal, operation, p)
	if grant == nil {
		return decision
	}
	if deny := x.denyOn(requester.Principal, operation, p); deny != nil {
		return Decision{Why: ByACL, By: deny}
	}
	return Decision{Allowed: true, Why: ByACL, By: grant}
}

// grantOn returns a partition grant that covers an operation, or nil.
func (x *Index) grantOn(principal string, operation Operations, p Partition) *Binding {
	for b := range forRequester(x.at[Pattern{Resource: Topic, Name: p.String()}], principal, Anywhere) {
		if b.isGrant() && b.effectiveOperations()&operation&PartitionOperations != 0 {
			return b
		}
	}
	return nil
}

// denyOn returns a Deny ACL that overrides the grants on a partition, or nil. Its host is irrelevant.
func (x *Index) denyOn(principal string, operation Operations, p Partition) *Binding {
	for found := range x.applying(Topic, p.String()) {
		for _, requester := range []string{principal, Everybody} {
			from, _ := slices.BinarySearchFunc(found, requester, comparePrincipal)
			for i := from; i < len(found) && found[i].Principal == requester; i++ {
				if b := &found[i]; b.Deny && b.effectiveOperations()&operation != 0 {
					return b
				}
			}
		}
	}
	return nil
}

// applying is like matching, but for a partition it starts with the ACLs of its topic. ACLs may
// repeat.
func (x *Index) applying(resource Resource, name string) iter.Seq[[]Binding] {
	p, ok := partitionNamed(resource, name)
	if !ok {
		return x.matching(resource, name)
	}
	return slices.Values(slices.AppendSeq(slices.Collect(x.matching(Topic, p.Topic)), x.matching(Topic, name)))
}

// partitionRights returns the operations that grants allow on a partition.
func (x *Index) partitionRights(principal string, p Partition) (rights Operations) {
	for operation := range PartitionOperations.Each() {
		if x.partitionACLs && x.grantOn(principal, operation, p) != nil && x.denyOn(principal, operation, p) == nil {
			rights |= operation
		}
	}
	return rights
}

// partitionsIn returns the partitions of the topic in need that have ACLs, in order of their
// numbers. It returns none unless need is about one whole topic, and a grant can allow its operation.
func (x *Index) partitionsIn(need Requirement) (all []Partition) {
	if need.Resource != Topic || need.Prefixed || need.Operation&PartitionOperations == 0 {
		return nil
	}
	first := Pattern{Topic, need.Name + PartitionSeparator, true}
	from, _ := slices.BinarySearchFunc(x.bindings, first, func(b Binding, p Pattern) int { return b.compare(p) })
	for i := from; i < len(x.bindings) && first.contains(x.bindings[i].Pattern); i++ {
		if p, ok := x.bindings[i].Partition(); ok {
			all = append(all, p)
		}
	}
	slices.SortFunc(all, func(a, b Partition) int { return cmp.Compare(a.Number, b.Number) })
	return slices.Compact(all)
}

// GrantedPartitions returns a function that lists the partitions of the topic in need on which
// grants allow a principal its operation.
func (x *Index) GrantedPartitions(need Requirement) func(principal string) []int32 {
	// Trying every partition for every principal would be quadratic.
	named := map[string][]Partition{}
	for _, p := range x.partitionsIn(need) {
		for _, b := range x.at[Pattern{Resource: Topic, Name: p.String()}] {
			named[b.Principal] = append(named[b.Principal], p)
		}
	}
	return func(principal string) (numbers []int32) {
		partitions := slices.Concat(named[principal], named[Everybody])
		slices.SortFunc(partitions, func(a, b Partition) int { return cmp.Compare(a.Number, b.Number) })
		for _, p := range slices.Compact(partitions) {
			if x.partitionACLs && x.grantOn(principal, need.Operation, p) != nil && x.denyOn(principal, need.Operation, p) == nil {
				numbers = append(numbers, p.Number)
			}
		}
		return numbers
	}
}

// compareTopics orders the partitions of a topic directly after it.
func compareTopics(a, b string) int {
	if !strings.Contains(a, PartitionSeparator) && !strings.Contains(b, PartitionSeparator) {
		return strings.Compare(a, b)
	}
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] {
			return cmp.Or(compareBool(b[i] == PartitionSeparator[0], a[i] == PartitionSeparator[0]), cmp.Compare(a[i], b[i]))
		}
	}
	return cmp.Compare(len(a), len(b))
}

// partitionReach returns the patterns on which an ACL has an effect if its name has the separator:
// at most the partitions of the topic before it.
func partitionReach(p Pattern) (patterns []Pattern) {
	if topic, _, _ := strings.Cut(p.Name, PartitionSeparator); topic != "" {
		patterns = literals(Topic, topic)
	}
	if _, ok := p.Partition(); ok {
		patterns = append(patterns, p)
	}
	return patterns
}
