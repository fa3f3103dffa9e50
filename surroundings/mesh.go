package surroundings

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/sluice-dev/sluice/document"
)

// MeshConfigKey is the ConfigMap key that holds the mesh config.
const MeshConfigKey = "mesh"

// MeshNetworksKey is the key of the same ConfigMap that lists the networks of the mesh.
const MeshNetworksKey = "meshNetworks"

// NetworkLabel names one of Istio's networks.
const NetworkLabel = "topology.istio.io/network"

// DefaultTrustDomain is the trust domain of a mesh whose config does not set one.
const DefaultTrustDomain = "cluster.local"

// meshConfigMap is the name of the default revision's mesh ConfigMap. Other revisions append a
// hyphen and their name.
const meshConfigMap = "istio"

// MeshConfigMap reports whether a ConfigMap with this name in istiod's namespace may hold a mesh
// config. Other Istio ConfigMaps have such names too, but lack MeshConfigKey.
func MeshConfigMap(name string) bool {
	return name == meshConfigMap || strings.HasPrefix(name, meshConfigMap+"-")
}

// DefaultRevision is the name of an Istio installation without a revision.
const DefaultRevision = "default"

// Revisions returns the revisions whose mesh config is in the manifests, given istiod's namespace.
func Revisions(ctx context.Context, state Surroundings, istiod string) (names []string) {
	configMaps, _ := state.Objects(ctx, ConfigMapKind, istiod)
	for _, one := range configMaps {
		if name := one.Root.At("metadata", "name").Text(); MeshConfigMap(name) && one.Root.At("data", MeshConfigKey) != nil {
			names = append(names, cmp.Or(strings.TrimPrefix(name[len(meshConfigMap):], "-"), DefaultRevision))
		}
	}
	return names
}

// meshConfigMapOf returns the name of a revision's mesh ConfigMap. The default revision is
// "default" or "".
func meshConfigMapOf(revision string) string {
	if revision == "" || revision == DefaultRevision {
		return meshConfigMap
	}
	return meshConfigMap + "-" + revision
}

// Mesh holds the parts of Istio's mesh config that Sluice uses.
type Mesh struct {
	// Delivery is the address to which sidecars forward inbound connections.
	Delivery Delivery
	// PlainClients is true if enableAutoMtls is false, so that clients send plaintext unless a
	// DestinationRule enables mTLS.
	PlainClients bool
	// OnlyKnown is true if outboundTrafficPolicy.mode is REGISTRY_ONLY.
	OnlyKnown bool
	// RootNamespace is the namespace whose policies and filters apply mesh-wide, or empty if
	// unknown. It need not be istiod's namespace.
	RootNamespace string
	// TrustDomain is the mesh's trust domain, or empty if unknown.
	TrustDomain string
	// TrustDomainAliases lists the domains that policies treat as equivalent, or is nil.
	TrustDomainAliases *document.Node
	// Proxy is defaultConfig, the base for each pod's proxy config. It is nil if empty or unknown.
	Proxy *document.Node
	// Config is the whole mesh config. It is nil if that is empty or unknown, or if revisions differ.
	Config *document.Node
}

// unknownMesh returns the Mesh to assume without a mesh config. The root namespace defaults to
// istiod's.
func unknownMesh(istiod string) Mesh { return Mesh{Delivery: DeliveryUnknown, RootNamespace: istiod} }

// parseMesh parses a mesh config. On error it also returns the fields that it could read.
func parseMesh(text, istiod string) (Mesh, error) {
	root, err := document.ReadText(text)
	if err != nil {
		return unknownMesh(istiod), fmt.Errorf("parsing the mesh config: %w", err)
	}
	mesh := Mesh{
		PlainClients:       scalar(root.Get("enableAutoMtls")) == "false",
		OnlyKnown:          root.At("outboundTrafficPolicy", "mode").Text() == "REGISTRY_ONLY",
		RootNamespace:      cmp.Or(root.Get("rootNamespace").Text(), istiod),
		TrustDomain:        cmp.Or(root.Get("trustDomain").Text(), DefaultTrustDomain),
		TrustDomainAliases: root.Get("trustDomainAliases"),
		Proxy:              root.Get("defaultConfig"),
		Config:             root,
	}
	if mesh.Delivery, err = deliveryOf(root.Get("inboundTrafficPolicy")); err != nil {
		err = fmt.Errorf("parsing the mesh config: %w", err)
	}
	return mesh, err
}

// deliveryOf parses inboundTrafficPolicy. If that is unset, the default since Istio 1.10 applies.
func deliveryOf(policy *document.Node) (Delivery, error) {
	if policy != nil && policy.Kind != document.Mapping && policy.Kind != document.Null {
		return DeliveryUnknown, errors.New("inboundTrafficPolicy is not a mapping")
	}
	// istiod parses protobuf JSON, which accepts enum names and numbers.
	switch mode := scalar(policy.Get("mode")); mode {
	case "", "PASSTHROUGH", "0":
		return DeliveryPodIP, nil
	case "LOCALHOST", "1":
		return DeliveryLocalhost, nil
	default:
		return DeliveryUnknown, fmt.Errorf("unknown inboundTrafficPolicy.mode %q", mode)
	}
}

// scalar returns a scalar's text regardless of its type, because protobuf JSON accepts several.
func scalar(node *document.Node) string {
	if node == nil {
		return ""
	}
	return node.Value
}

// merge returns the config to assume for a pod that may belong to either mesh.
func (m Mesh) merge(other Mesh) Mesh {
	m.PlainClients = m.PlainClients || other.PlainClients
	m.OnlyKnown = m.OnlyKnown || other.OnlyKnown
	if m.Delivery != other.Delivery {
		m.Delivery = DeliveryUnknown
	}
	if m.RootNamespace != other.RootNamespace {
		m.RootNamespace = ""
	}
	if m.TrustDomain != other.TrustDomain || !document.Equal(m.TrustDomainAliases, other.TrustDomainAliases) {
		m.TrustDomain, m.TrustDomainAliases = "", nil
	}
	if m.Proxy == nil || other.Proxy == nil || !document.Equal(m.Proxy, other.Proxy) {
		m.Proxy = nil
	}
	if m.Config == nil || other.Config == nil || !document.Equal(m.Config, other.Config) {
		m.Config = nil
	}
	return m
}

// OfRevision returns a view of state whose Mesh is that of one revision.
func OfRevision(ctx context.Context, state Surroundings, revision string) Surroundings {
	return revisionView{state, state.MeshOf(ctx, revision)}
}

type revisionView struct {
	Surroundings
	mesh Mesh
}

func (r revisionView) Mesh(context.Context) Mesh { return r.mesh }
