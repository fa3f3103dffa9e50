package inventory

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/mesh"
)

// PartitionSupport is whether the brokers have partition ACLs turned on. The zero value is unknown.
type PartitionSupport struct {
	On, Off bool
	// Why is the reason why they are off, or why that is unknown.
	Why string
}

// SupportOf converts an answer about the partition ACLs of brokers.
func SupportOf(answer mesh.Answer, why string, brokers fmt.Stringer) PartitionSupport {
	return PartitionSupport{answer == mesh.Yes, answer == mesh.No, fmt.Sprintf("%s: %s", brokers, why)}
}

// Known reports whether they are known to be on or off.
func (s PartitionSupport) Known() bool { return s.On || s.Off }

// Answer returns the support as yes, no or unknown.
func (s PartitionSupport) Answer() mesh.Answer {
	switch {
	case s.On:
		return mesh.Yes
	case s.Off:
		return mesh.No
	default:
		return mesh.Unknown
	}
}

// Index returns the ACLs' index. Unknown support counts as on, so callers must qualify what grants
// allow.
func (s PartitionSupport) Index(acls []access.Binding, config access.Config) *access.Index {
	if s.Off {
		return access.New(acls, config)
	}
	return access.New(acls, config).WithPartitionACLs()
}

// Doubt explains why partition grants do not count, or may not. It is nil if they do.
func (s PartitionSupport) Doubt() error {
	switch {
	case s.On:
		return nil
	case s.Off:
		return fmt.Errorf("partition grants have no effect, because partition ACLs are off (%s)", s.Why)
	default:
		return fmt.Errorf("cannot determine whether the brokers have partition ACLs on (%s); pass --partition-acls or --partition-acls=false",
			cmp.Or(s.Why, "the input has no broker config"))
	}
}

// Common returns the support that all brokers have. A partition's leader can be any of them.
func Common(all []PartitionSupport) PartitionSupport {
	if len(all) == 0 {
		return PartitionSupport{}
	}
	if i := slices.IndexFunc(all, func(s PartitionSupport) bool { return !s.Known() }); i >= 0 {
		return all[i]
	}
	if i := slices.IndexFunc(all, func(s PartitionSupport) bool { return s.Off }); i >= 0 && slices.ContainsFunc(all, func(s PartitionSupport) bool { return s.On }) {
		return PartitionSupport{Why: "only some brokers have them; " + all[i].Why}
	}
	return all[0]
}

// declaredSupport returns the support of the brokers in manifests or a Kubernetes cluster. An
// operator's resource stands in for pods that do not show it.
func declaredSupport(brokers []*BrokerConfig) PartitionSupport {
	described := slices.ContainsFunc(brokers, (*BrokerConfig).IsResource)
	var all []PartitionSupport
	for _, one := range brokers {
		if one.Partitions.Known() || !described || one.IsResource() {
			all = append(all, one.Partitions)
		}
	}
	return Common(all)
}

// SetSupport records the support that some brokers show, unless --partition-acls states it.
func (sel *Selection) SetSupport(all *Set, brokers []*BrokerConfig) {
	if all.Partitions = sel.PartitionACLs; !all.Partitions.Known() && !sel.ACLsOnly {
		all.Partitions = declaredSupport(brokers)
	}
}

// HasGrantFor reports whether a partition grant concerns a need, for one principal or, if that is
// empty, for any.
func (set *Set) HasGrantFor(need access.Requirement, principal string) bool {
	return need.Operation&access.PartitionOperations != 0 && slices.ContainsFunc(set.Bindings, func(b access.Binding) bool {
		return IsPartitionGrant(b) && need.Covers(b.Pattern) && (need.Operation == access.Describe || b.Operation&(need.Operation|access.All) != 0) &&
			(principal == "" || b.Principal == principal || b.Principal == access.Everybody)
	})
}

// supportStep returns the last step of a fix that relies on partition grants, or "" if the brokers
// have partition ACLs on or the fix needs none.
func (set *Set) supportStep(checks []access.Check) string {
	if set.Partitions.On || !slices.ContainsFunc(checks, func(check access.Check) bool { return RestsOnGrant(check.Requirement, check.Decision) }) {
		return ""
	}
	if set.Partitions.Off {
		return "turn on partition ACLs on the brokers"
	}
	return "make sure that the brokers have partition ACLs on"
}

// RestsOnGrant reports whether only a partition grant allows an operation.
func RestsOnGrant(need access.Requirement, decision access.Decision) bool {
	return decision.Allowed && decision.Through == 0 && decision.By != nil && need.MeansPartition() && decision.By.MeansPartition()
}

// HasPartitionGrants reports whether the support matters for a set.
func (set *Set) HasPartitionGrants() bool { return slices.ContainsFunc(set.Bindings, IsPartitionGrant) }

// IsPartitionGrant reports whether an ACL grants a single partition.
func IsPartitionGrant(b access.Binding) bool {
	_, ok := b.PartitionGrant()
	return ok
}

// WarnOfSupport prints why partition grants do not count, or may not.
func (sel *Selection) WarnOfSupport(support PartitionSupport) {
	switch {
	case support.On:
	case support.Off:
		sel.Notify(support.Doubt())
	default:
		sel.Notify(fmt.Errorf("the output counts partition grants, but Sluice %w", support.Doubt()))
	}
}
