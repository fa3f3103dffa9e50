package inventory

import (
	"errors"
	"slices"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/internal/kafka/aclhost"
	"github.com/sluice-dev/sluice/mesh"
)

// rangesSince is the first Kafka version that matches address ranges. Earlier ones compare them as text.
const rangesSince = "4.4.0"

// SetRanges records whether brokers with these version numbers match address ranges. 0 is unknown.
func (set *Set) SetRanges(versions []int) {
	switch since := catalogue.VersionNumber(rangesSince); {
	case len(versions) == 0 || slices.Min(versions) == 0:
	case slices.Min(versions) >= since:
		set.Ranges = mesh.Yes
	case slices.Max(versions) < since:
		set.Ranges = mesh.No
	}
}

// RangeDoubt returns an error if an ACL has an address range, and not all brokers are known to match it.
func (set *Set) RangeDoubt() error {
	switch {
	case set.Ranges == mesh.Yes || !slices.ContainsFunc(set.Bindings, func(b access.Binding) bool { return aclhost.IsRange(b.Host) }):
		return nil
	case set.Ranges == mesh.No:
		return errors.New("the ACLs for address ranges match no client, because the brokers are older than Kafka 4.4")
	default:
		return errors.New("assuming Kafka 4.4 or later; on older brokers, the ACLs for address ranges match no client. To settle it, add the brokers' manifests")
	}
}

// withoutRanges turns each ACL for a range into a receipt, which matches no client and still closes its resource.
func withoutRanges(acls []access.Binding) []access.Binding {
	acls = slices.Clone(acls)
	for i, b := range acls {
		if aclhost.IsRange(b.Host) {
			acls[i] = b.Receipt("unmatched")
		}
	}
	return acls
}
