package access

import (
	"errors"
	"iter"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/internal/kafka/aclhost"
)

// Config holds the broker settings that affect authorization.
type Config struct {
	// SuperUsers may do everything (super.users).
	SuperUsers []string
	// AllowIfNone allows all operations on a resource that has no ACLs
	// (allow.everyone.if.no.acl.found).
	AllowIfNone bool
}

// SuperUsers parses the value of super.users, a semicolon-separated list of principals.
func SuperUsers(value string) (users []string, err error) {
	for user := range strings.SplitSeq(value, ";") {
		if user = strings.TrimSpace(user); user == "" {
			continue
		}
		if !strings.Contains(user, ":") {
			return nil, errors.New("super user " + user + " has no type; use User:" + user)
		}
		users = append(users, user)
	}
	return users, nil
}

// Index holds a cluster's ACLs for fast lookup.
type Index struct {
	config Config
	// partitionACLs is true if partition grants count.
	partitionACLs bool
	// bindings is sorted and has no duplicates.
	bindings []Binding
	at       map[Pattern][]Binding
	// lengths holds the distinct prefix lengths per resource type, longest first.
	lengths map[Resource][]int
}

// New returns an Index of the bindings. As in Kafka, their order is irrelevant.
func New(bindings []Binding, config Config) *Index {
	x := &Index{config: config, bindings: slices.Clone(bindings), at: map[Pattern][]Binding{}, lengths: map[Resource][]int{}}
	slices.SortFunc(x.bindings, Binding.Compare)
	x.bindings = slices.Compact(x.bindings)
	for from := 0; from < len(x.bindings); {
		pattern, to := x.bindings[from].Pattern, from+1
		for to < len(x.bindings) && x.bindings[to].Pattern == pattern {
			to++
		}
		x.at[pattern] = x.bindings[from:to]
		if length := len(pattern.Name); pattern.Prefixed && !slices.Contains(x.lengths[pattern.Resource], length) {
			x.lengths[pattern.Resource] = append(x.lengths[pattern.Resource], length)
		}
		from = to
	}
	for _, lengths := range x.lengths {
		slices.SortFunc(lengths, func(a, b int) int { return b - a })
	}
	return x
}

// with returns an index of other ACLs on the same brokers.
func (x *Index) with(bindings []Binding) *Index {
	other := New(bindings, x.config)
	other.partitionACLs = x.partitionACLs
	return other
}

// Bindings returns the sorted ACLs.
func (x *Index) Bindings() []Binding { return x.bindings }

// matching yields the ACLs of each pattern that matches a resource, most specific first.
func (x *Index) matching(resource Resource, name string) iter.Seq[[]Binding] {
	return func(yield func([]Binding) bool) {
		is := func(literal string, prefixed bool) bool {
			found := x.at[Pattern{resource, literal, prefixed}]
			return len(found) == 0 || yield(found)
		}
		if name != Anything && !is(name, false) {
			return
		}
		for _, length := range x.lengths[resource] {
			if length <= len(name) && !is(name[:length], true) {
				return
			}
		}
		// Kafka's lookup misses the wildcard ACL for a name that merely starts with "*".
		if name == Anything || !strings.HasPrefix(name, Anything) {
			is(Anything, false)
		}
	}
}

// forRequester yields the ACLs of one pattern that apply to a principal and host, the principal's
// own before the wildcard's.
func forRequester(found []Binding, principal, host string) iter.Seq[*Binding] {
	return func(yield func(*Binding) bool) {
		for _, requester := range []string{principal, Everybody} {
			from, _ := slices.BinarySearchFunc(found, requester, comparePrincipal)
			for i := from; i < len(found) && found[i].Principal == requester; i++ {
				if b := &found[i]; aclhost.Matches(b.Host, host) && !yield(b) {
					return
				}
			}
			if principal == Everybody {
				return
			}
		}
	}
}

func comparePrincipal(b Binding, principal string) int {
	return strings.Compare(b.Principal, principal)
}
