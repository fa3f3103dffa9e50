package aclsync

import (
	"errors"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/access"
)

// ErrRejected is part of the reason for each ACL that Kafka rejects.
var ErrRejected = errors.New("rejected by Kafka")

// withhold records that a wanted ACL is not added. Without a Deny, the rest may allow too much.
func (p *Plan) withhold(b access.Binding, why error) {
	p.Withheld[b] = why
	if b.Deny && !p.current[b] && p.Frozen == nil {
		p.Frozen = fmt.Errorf("no access is added and no Deny ACL is removed while the ACL %q is missing (%s)", b, why.Error())
	}
}

// ZooKeeper keeps all ACLs of a pattern in one znode. It drops the connection for a write above 1 MiB,
// and the broker then retries that forever while it holds the lock for all ACL changes. Denies may use
// the space that Allows must leave free.
const (
	maxZNode          = 1_000_000
	maxZNodeForAllows = 900_000
	// zNodeOverhead is the longest JSON of an entry, without its principal and host.
	zNodeOverhead = 82
)

var errZNodeFull = fmt.Errorf("%w: the ACLs of this resource would exceed 1 MB, the size of a ZooKeeper node; grant it to fewer principals", ErrRejected)

// fitZNodes withholds the additions that ZooKeeper cannot store.
func (p *Plan) fitZNodes() {
	if !p.options.ZooKeeper || len(p.Add) == 0 {
		return
	}
	sizeOf := func(b access.Binding) int { return len(fmt.Sprintf("%q%q", b.Principal, b.Host)) + zNodeOverhead }
	sizes := map[access.Pattern]int{}
	for b := range p.current {
		sizes[b.Pattern] += sizeOf(b)
	}
	p.Add = slices.DeleteFunc(p.Add, func(change Change) bool {
		size := sizes[change.ACL.Pattern]
		for _, b := range p.entries([]Change{change}) {
			size += sizeOf(b)
		}
		if size > maxZNode || size > maxZNodeForAllows && !change.ACL.Deny {
			p.withhold(change.ACL, errZNodeFull)
			return true
		}
		sizes[change.ACL.Pattern] = size
		return false
	})
}

// withholdDependents drops the changes that are only safe together with a withheld ACL: adding an
// Allow that it would restrict, and removing an ACL that it replaces.
func (p *Plan) withholdDependents() {
	var denies []access.Binding
	for b, why := range p.Withheld {
		switch {
		case !b.Deny, p.current[b] && p.harm(b) == nil:
		case errors.Is(why, ErrWouldClose) && !b.Prefixed && b.Name != access.Anything: // no other change concerns its open resource
		default:
			denies = append(denies, b)
		}
	}
	slices.SortFunc(denies, access.Binding.Compare)
	obstacle := func(b access.Binding) error {
		at := slices.IndexFunc(denies, func(deny access.Binding) bool { return restricts(deny, b) })
		switch {
		case p.Frozen != nil || at < 0:
			return p.Frozen
		case errors.Is(p.Withheld[denies[at]], ErrWouldClose):
			return ErrWouldClose
		default:
			return fmt.Errorf("the ACL %q would restrict it, but is missing (%s)", denies[at], p.Withheld[denies[at]].Error())
		}
	}
	p.Add = slices.DeleteFunc(p.Add, func(change Change) bool {
		if !change.Itself || change.ACL.Deny {
			return false
		}
		why := obstacle(change.ACL)
		if why != nil {
			p.Withheld[change.ACL] = why
		}
		return why != nil
	})
	if len(p.Remove) == 0 {
		return
	}
	allows := p.missingAllows()
	p.Remove = slices.DeleteFunc(p.Remove, func(change Change) bool {
		switch b := change.ACL; {
		case b.Principal == placeholder || p.harm(b) != nil:
			return false
		case b.Deny:
			return obstacle(b) != nil
		default: // an Allow only stays if all of it is still declared, so that no revocation waits
			return allows.include(b)
		}
	})
}

// restricts reports whether a Deny may apply to some of the principals and resources of an ACL.
func restricts(deny, b access.Binding) bool {
	return (deny.Covers(b.Pattern) || b.Covers(deny.Pattern)) &&
		(deny.Principal == b.Principal || deny.Principal == access.Everybody || b.Principal == access.Everybody)
}

func restrictsAny(deny access.Binding, allows []Change) bool {
	return slices.ContainsFunc(allows, func(allow Change) bool { return restricts(deny, allow.ACL) })
}

// allowSet holds the patterns of Allows, keyed by the rest of the ACL.
type allowSet map[access.Binding]patterns

func (p *Plan) missingAllows() allowSet {
	allows := allowSet{}
	for b := range p.Withheld {
		if b.Deny || p.current[b] {
			continue
		}
		key := access.Binding{Principal: b.Principal, Host: b.Host, Operation: b.Operation}
		if allows[key] == nil {
			allows[key] = patterns{}
		}
		allows[key][b.Pattern] = true
	}
	return allows
}

// include reports whether one Allow of the set allows all that b does.
func (s allowSet) include(b access.Binding) bool {
	for _, principal := range []string{b.Principal, access.Everybody} {
		for _, host := range []string{b.Host, access.Anywhere} {
			for _, operation := range []access.Operations{b.Operation, access.All} {
				if set := s[access.Binding{Principal: principal, Host: host, Operation: operation}]; set != nil && (set.cover(b.Pattern) || set.cover(wholeTopic(b.Pattern))) {
					return true
				}
			}
		}
	}
	return false
}

// wholeTopic returns the topic of a partition, and any other pattern unchanged.
func wholeTopic(pattern access.Pattern) access.Pattern {
	if partition, ok := pattern.Partition(); ok {
		pattern.Name = partition.Topic
	}
	return pattern
}
