package surroundings

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/sluice-dev/sluice/document"
)

// MeshConfigKey is the key of a ConfigMap that holds the mesh configuration.
const MeshConfigKey = "mesh"

// DefaultTrustDomain is the trust domain of a mesh whose config does not set one.
const DefaultTrustDomain = "cluster.local"

// meshConfigMap is the ConfigMap with the configuration of a mesh without revisions; a revision
// has one of its own, with its name behind a dash.
const meshConfigMap = "istio"

// MeshConfigMap reports whether the ConfigMap of that name, where istiod runs, may hold a mesh
// configuration. Other ConfigMaps of Istio have such names too, but not MeshConfigKey.
func MeshConfigMap(name string) bool {
	return name == meshConfigMap || strings.HasPrefix(name, meshConfigMap+"-")
}

// meshConfigMapOf returns the name of the ConfigMap of a revision. A mesh without revisions has
// the revision "default", or none.
func meshConfigMapOf(revision string) string {
	if revision == "" || revision == "default" {
		return meshConfigMap
	}
	return meshConfigMap + "-" + revision
}

// Mesh is what the configuration of a mesh says for all pods.
type Mesh struct {
	// Delivery is where proxies deliver inbound connections.
	Delivery Delivery
	// PlainClients says that clients send plaintext unless a DestinationRule says otherwise:
	// enableAutoMtls is false.
	PlainClients bool
	// OnlyKnown says that proxies let nothing out to what the mesh does not know:
	// outboundTrafficPolicy.mode is REGISTRY_ONLY.
	OnlyKnown bool
	// RootNamespace is the one whose policies and filters hold for all namespaces; empty when
	// nobody says which it is. istiod need not run there.
	RootNamespace string
	// TrustDomain is that of the mesh's identities; empty where it is not known.
	TrustDomain string
	// TrustDomainAliases lists others that stand for it in policies; nil where there are none.
	TrustDomainAliases *document.Node
	// Proxy is defaultConfig, over which Istio merges what a pod says to its proxy; nil where it
	// is empty or cannot be seen.
	Proxy *document.Node
}

// meshWithout is what is known where the configuration cannot be seen: by default the root
// namespace is where istiod runs.
func meshWithout(istiod string) Mesh { return Mesh{Delivery: DeliveryUnknown, RootNamespace: istiod} }

// parseMesh reads a mesh configuration. Where it makes no sense, what it says all the same is
// returned with the error.
func parseMesh(text, istiod string) (Mesh, error) {
	root, err := document.ReadText(text)
	if err != nil {
		return meshWithout(istiod), fmt.Errorf("reading the mesh configuration: %w", err)
	}
	mesh := Mesh{
		PlainClients:       scalar(root.Get("enableAutoMtls")) == "false",
		OnlyKnown:          root.At("outboundTrafficPolicy", "mode").Text() == "REGISTRY_ONLY",
		RootNamespace:      cmp.Or(root.Get("rootNamespace").Text(), istiod),
		TrustDomain:        cmp.Or(root.Get("trustDomain").Text(), DefaultTrustDomain),
		TrustDomainAliases: root.Get("trustDomainAliases"),
		Proxy:              root.Get("defaultConfig"),
	}
	if mesh.Delivery, err = deliveryOf(root.Get("inboundTrafficPolicy")); err != nil {
		err = fmt.Errorf("reading the mesh configuration: %w", err)
	}
	return mesh, err
}

// deliveryOf reads where proxies deliver. A configuration that does not say has Istio's default
// since 1.10.
func deliveryOf(policy *document.Node) (Delivery, error) {
	if policy != nil && policy.Kind != document.Mapping && policy.Kind != document.Null {
		return DeliveryUnknown, errors.New("inboundTrafficPolicy is no mapping")
	}
	// Protobuf's JSON, which istiod reads, takes an enum by name or by number.
	switch mode := scalar(policy.Get("mode")); mode {
	case "", "PASSTHROUGH", "0":
		return DeliveryPodIP, nil
	case "LOCALHOST", "1":
		return DeliveryLocalhost, nil
	default:
		return DeliveryUnknown, fmt.Errorf("inboundTrafficPolicy.mode is %q, which Istio does not know", mode)
	}
}

// scalar returns what is written, whatever type that has: Protobuf's JSON takes several.
func scalar(node *document.Node) string {
	if node == nil {
		return ""
	}
	return node.Value
}

// merge returns what is certain of a pod that may belong to either mesh.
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
	return m
}

// OfRevision answers as around does, by the configuration of one revision of the mesh.
func OfRevision(ctx context.Context, around Surroundings, revision string) Surroundings {
	return revised{around, around.MeshOf(ctx, revision)}
}

type revised struct {
	Surroundings
	mesh Mesh
}

func (r revised) Mesh(context.Context) Mesh { return r.mesh }
