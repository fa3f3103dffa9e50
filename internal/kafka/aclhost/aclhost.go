// Package aclhost matches the host of an ACL, which since Kafka 4.4 may be a CIDR range (KIP-1276).
//
// A range can also take the place of a client's address. It then stands for those of its addresses that no
// narrower host names. Ranges nest, so the hosts of some ACLs represent all addresses.
package aclhost

import (
	"cmp"
	"math/big"
	"net/netip"
	"regexp"
	"slices"
	"strings"
)

// IsRange reports whether a host is a valid range.
func IsRange(host string) bool { return strings.Contains(host, "/") && parse(host).IsValid() }

// Matches reports whether the host of an ACL applies to an address, or to all of a range.
func Matches(host, client string) bool {
	if host == "*" || host == client {
		return true
	}
	if !strings.Contains(host, "/") {
		return false
	}
	outer, inner := parse(host), parse(client)
	return outer.Contains(inner.Addr()) && outer.Bits() <= inner.Bits()
}

// Representatives sorts the hosts, and drops each range whose addresses all have narrower hosts.
func Representatives(hosts []string) []string {
	slices.Sort(hosts)
	if hosts = slices.Compact(hosts); !slices.ContainsFunc(hosts, IsRange) {
		return hosts
	}
	parsed := make([]netip.Prefix, len(hosts))
	for i, host := range hosts {
		parsed[i] = parse(host).Masked()
	}
	return slices.DeleteFunc(slices.Clone(hosts), func(host string) bool {
		whole := parse(host).Masked()
		if !IsRange(host) || whole.IsSingleIP() {
			return IsRange(host) && slices.ContainsFunc(hosts, func(other string) bool { return !IsRange(other) && parse(other) == whole })
		}
		return areFilled(whole, slices.DeleteFunc(slices.Clone(parsed), func(p netip.Prefix) bool { return p.Bits() <= whole.Bits() || !whole.Overlaps(p) }))
	})
}

// areFilled reports whether ranges within whole have all of its addresses.
func areFilled(whole netip.Prefix, parts []netip.Prefix) bool {
	slices.SortFunc(parts, func(a, b netip.Prefix) int { return cmp.Or(a.Addr().Compare(b.Addr()), a.Bits()-b.Bits()) })
	size := func(p netip.Prefix) *big.Int {
		return new(big.Int).Lsh(big.NewInt(1), uint(p.Addr().BitLen()-p.Bits()))
	}
	left, last := size(whole), netip.Prefix{}
	for _, p := range parts {
		if !last.Contains(p.Addr()) {
			left, last = left.Sub(left, size(p)), p
		}
	}
	return left.Sign() == 0
}

// Around returns the narrowest of the hosts that is wider than host and contains it, or "" if none is.
func Around(host string, hosts []string) (narrowest string) {
	for _, other := range hosts {
		if Matches(other, host) && !Matches(host, other) && (narrowest == "" || Matches(narrowest, other)) {
			narrowest = other
		}
	}
	return narrowest
}

// Exceptions returns the hosts that are treated differently from the addresses around them. same compares
// two hosts, of which "" stands for the addresses that none of them matches.
func Exceptions(hosts []string, same func(a, b string) bool) (exceptions []string) {
	ranges := slices.DeleteFunc(slices.Clone(hosts), func(host string) bool { return !IsRange(host) })
	for _, host := range hosts {
		if !same(host, Around(host, ranges)) {
			exceptions = append(exceptions, host)
		}
	}
	return exceptions
}

// Split returns the hosts for which allowed differs from the addresses around them, by its result.
func Split(hosts []string, allowed func(host string) bool) (only, but []string) {
	for _, host := range Exceptions(hosts, func(a, b string) bool { return allowed(a) == allowed(b) }) {
		if allowed(host) {
			only = append(only, host)
		} else {
			but = append(but, host)
		}
	}
	if only != nil && allowed("") { // they are within the ranges of but
		only = append(only, "*")
	}
	return only, but
}

var leadingZeros = regexp.MustCompile(`\b0+(\d)`)

// parse returns the zero value for an invalid host. Kafka reads 010 as 10.
func parse(host string) netip.Prefix {
	host = leadingZeros.ReplaceAllString(host, "$1")
	if address, err := netip.ParseAddr(host); err == nil {
		return netip.PrefixFrom(address, address.BitLen())
	}
	prefix, _ := netip.ParsePrefix(host)
	return prefix
}
