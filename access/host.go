package access

import (
	"fmt"
	"net/netip"
	"strings"
)

// Host formats an IP address as brokers do when they compare it with ACL hosts. IPv6 addresses are
// not compressed.
func Host(text string) (string, error) {
	address, err := netip.ParseAddr(text)
	if err != nil {
		return "", fmt.Errorf("%q is not an IP address; ACLs match clients by IP address", text)
	}
	address = address.Unmap()
	if address.Is4() {
		return address.String(), nil
	}
	groups, bytes := make([]string, 8), address.As16()
	for i := range groups {
		groups[i] = fmt.Sprintf("%x", int(bytes[2*i])<<8|int(bytes[2*i+1]))
	}
	return strings.Join(groups, ":"), nil
}
