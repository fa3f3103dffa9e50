package mesh

import (
	"context"
	"slices"
	"strconv"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
)

// ZtunnelPeerMode is PeerMode for a pod in ambient mode. The mode is STRICT or PERMISSIVE, because
// ztunnel always accepts HBONE.
//
// istiod converts PeerAuthentications into authorization policies for ztunnel, and that conversion
// departs from the sidecars' reading for some uses of portLevelMtls (convertPeerAuthentication in
// pilot/pkg/serviceregistry/ambient).
func ZtunnelPeerMode(ctx context.Context, state surroundings.Surroundings, in Inbound) (PeerTLS, surroundings.Knowledge) {
	found, known := PeerMode(ctx, state, in)
	if found.Mode == "DISABLE" {
		found.Mode = "PERMISSIVE"
	}
	levels, complete := peerPolicies(ctx, state, in)
	if known == surroundings.Unknown || !slices.ContainsFunc(levels[0], func(policy surroundings.Object) bool { return len(portModes(policy)) > 0 }) {
		return found, known
	}
	own, certain := oldest(levels[0], func(policy surroundings.Object) string { return string(policy.Root.Get("spec").AppendJSON(nil)) })
	modePath := []string{"spec", "mtls", "mode"}
	ownMode, _ := oldestMode([]surroundings.Object{own}, modePath)
	if !certain {
		return PeerTLS{Policy: own}, surroundings.Unknown
	}
	port := own.Root.At("spec", "portLevelMtls", strconv.Itoa(in.Port), "mode")
	hasPermissive := slices.ContainsFunc(portModes(own), func(entry *document.Node) bool { return entry.Get("mode").Text() == "PERMISSIVE" })
	if ownMode.Mode == "STRICT" || ownMode.Mode != "" && port.Text() != "STRICT" || ownMode.Mode == "" && !hasPermissive && port.Text() != "DISABLE" {
		return found, known // the policies above it cannot change the result
	}
	ofNamespace, namespaceKnown := oldestMode(levels[1], modePath)
	ofMesh, meshKnown := oldestMode(levels[2], modePath)
	strictByMesh := namespaceKnown == surroundings.Absent && ofMesh.Mode == "STRICT"
	switch {
	case namespaceKnown == surroundings.Unknown:
		return ofNamespace, namespaceKnown
	case namespaceKnown == surroundings.Absent && meshKnown == surroundings.Unknown:
		return ofMesh, meshKnown
	case ownMode.Mode != "" && strictByMesh: // the STRICT port is dropped, as if the mesh's policy still enforced it
		return PeerTLS{"PERMISSIVE", own, ownMode.Node}, surroundings.Found
	case ownMode.Mode != "", !strictByMesh && ofNamespace.Mode != "STRICT":
		if !complete && port.Text() == "DISABLE" && namespaceKnown == surroundings.Absent && !hasPermissive {
			return PeerTLS{}, surroundings.Unknown
		}
		return found, known
	case !hasPermissive: // DISABLE alone does not lift an inherited STRICT
		if strictByMesh {
			return ofMesh, surroundings.Found
		}
		return ofNamespace, surroundings.Found
	case strictByMesh && len(levels[1]) > 0: // a namespace policy without a mode makes istiod drop STRICT for all ports
		return PeerTLS{"PERMISSIVE", own, own.Root.At("spec", "portLevelMtls")}, surroundings.Found
	default:
		return found, known
	}
}

func portModes(policy surroundings.Object) []*document.Node {
	return policy.Root.At("spec", "portLevelMtls").Entries()
}
