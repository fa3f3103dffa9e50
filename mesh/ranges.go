package mesh

import (
	"net/netip"
	"slices"
	"strings"
)

// Ranges is a set of IP addresses: some prefixes, without others.
type Ranges struct{ in, out []netip.Prefix }

// Add adds comma-separated prefixes, or "*" for all addresses. It ignores invalid ones.
func (r *Ranges) Add(list string) { r.in = append(r.in, parsePrefixes(list)...) }

// Remove takes comma-separated prefixes out of the set.
func (r *Ranges) Remove(list string) { r.out = append(r.out, parsePrefixes(list)...) }

func parsePrefixes(list string) (all []netip.Prefix) {
	for entry := range strings.SplitSeq(strings.ReplaceAll(list, "*", "0.0.0.0/0,::/0"), ",") {
		entry = strings.TrimSpace(entry)
		if prefix, err := netip.ParsePrefix(entry); err == nil {
			all = append(all, prefix.Masked())
		} else if address, err := netip.ParseAddr(entry); err == nil {
			all = append(all, netip.PrefixFrom(address, address.BitLen()))
		}
	}
	return all
}

var (
	// private are the ranges from which clusters take the addresses of pods and Services. Some also
	// use those in unusual.
	private = parsePrefixes("10.0.0.0/8,172.16.0.0/12,192.168.0.0/16")
	unusual = parsePrefixes("100.64.0.0/10,240.0.0.0/4,fc00::/7")
	// routable are the addresses that a host outside the cluster can have.
	routable = parsePrefixes("0.0.0.0/0")
)

// Holds reports whether the set has an address. If that is invalid, it answers for any address of a
// pod or Service or, if external is true, for any address at all. An unknown address is taken to
// differ from each single address in the set, because those of pods are many and short-lived.
func (r *Ranges) Holds(address netip.Addr, external bool) Answer {
	if address.IsValid() {
		has := func(prefix netip.Prefix) bool { return prefix.Contains(address) }
		return AnswerOf(slices.ContainsFunc(r.in, has) && !slices.ContainsFunc(r.out, has))
	}
	likely, possible := private, slices.Concat(private, unusual)
	if external {
		likely, possible = routable, routable
	}
	touches := func(prefixes []netip.Prefix, space netip.Prefix) bool {
		return slices.ContainsFunc(prefixes, func(prefix netip.Prefix) bool {
			return prefix.Overlaps(space) && (external || !prefix.IsSingleIP()) && !prefix.Addr().IsLinkLocalUnicast()
		})
	}
	switch {
	case !slices.ContainsFunc(likely, func(space netip.Prefix) bool { return !covers(r.in, space) || touches(r.out, space) }):
		return Yes
	case !slices.ContainsFunc(likely, func(space netip.Prefix) bool { return !covers(r.out, space) }),
		!slices.ContainsFunc(possible, func(space netip.Prefix) bool { return touches(r.in, space) }):
		return No
	default:
		return Unknown
	}
}

func covers(prefixes []netip.Prefix, space netip.Prefix) bool {
	return slices.ContainsFunc(prefixes, func(prefix netip.Prefix) bool { return prefix.Bits() <= space.Bits() && prefix.Contains(space.Addr()) })
}
