// Package surroundings provides the cluster state around the object under review, from a live
// cluster or from manifests. Every lookup is Found, Absent or Unknown, and unknown state is never
// guessed.
package surroundings

import (
	"context"
	"strings"
	"time"

	"github.com/sluice-dev/sluice/document"
)

// Knowledge is the result of a lookup.
type Knowledge uint8

// The values of Knowledge. The zero value is Unknown.
const (
	// Unknown means that the lookup was inconclusive: there is no cluster or manifest, or it timed
	// out.
	Unknown Knowledge = iota
	// Absent means that the object is known not to exist.
	Absent
	// Found means that the object exists and was returned.
	Found
)

// Namespace holds the parts of a namespace that Sluice reads.
type Namespace struct {
	Labels      map[string]string
	Annotations map[string]string
}

// ConfigMap holds the parts of a ConfigMap that Sluice reads.
type ConfigMap struct {
	// Data holds the text entries, including Latin-1 config files from binaryData. Entries from a
	// cluster have no source position.
	Data map[string]document.Text
	// Binary lists the binaryData keys, which become files but not environment variables.
	Binary []string
}

// Object is a Kubernetes object. The zero value means no object.
type Object struct {
	Root *document.Node
	// Document is the manifest that defines the object, or nil if it came from a cluster.
	Document *document.Document
}

// Delivery is the address to which a sidecar forwards inbound connections.
type Delivery string

// The values of Delivery.
const (
	// DeliveryUnknown means that the mesh config is not available.
	DeliveryUnknown Delivery = "unknown"
	// DeliveryPodIP is the default since Istio 1.10.
	DeliveryPodIP Delivery = "pod-ip"
	// DeliveryLocalhost applies before Istio 1.10, and with meshConfig.inboundTrafficPolicy.mode
	// LOCALHOST.
	DeliveryLocalhost Delivery = "localhost"
)

// Moment is the webhook's timeout for uncached lookups. The API server allows two seconds for the
// whole review.
const Moment = 100 * time.Millisecond

// Surroundings provides cluster state during a review. Implementations read from memory, or block
// briefly and honor the context.
type Surroundings interface {
	// Namespace returns the named namespace.
	Namespace(ctx context.Context, name string) (Namespace, Knowledge)
	// ConfigMap returns the named ConfigMap.
	ConfigMap(ctx context.Context, namespace, name string) (ConfigMap, Knowledge)
	// Mesh returns the mesh config: that of the revision selected with OfRevision, or else what can
	// be assumed for any revision.
	Mesh(ctx context.Context) Mesh
	// MeshOf returns the mesh config of a revision. An empty name means the default revision.
	MeshOf(ctx context.Context, revision string) Mesh
	// RewritesProbes reports whether Istio rewrites probes by default. Only manifests can show that
	// it does not.
	RewritesProbes() bool
	// Patience returns the total time allowed for fetching the ConfigMaps of one object.
	Patience() time.Duration
	// Object returns the named object. It is shared and must not be modified. Unused fields, such
	// as status and managedFields, may be missing.
	Object(ctx context.Context, kind Kind, namespace, name string) (Object, Knowledge)
	// Objects returns the objects of a kind in a namespace, sorted by name. The slice and the
	// objects must not be modified. If complete is false there may be more, so a missing object is
	// unknown rather than absent.
	Objects(ctx context.Context, kind Kind, namespace string) (objects []Object, complete bool)
	// NamespacesWith returns the sorted namespaces in which manifests define an object of that kind
	// and name. An empty name matches any. A live cluster returns nil.
	NamespacesWith(kind Kind, name string) []string
}

// None implements Surroundings with no cluster state at all.
type None struct{}

// Namespace returns Unknown.
func (None) Namespace(context.Context, string) (Namespace, Knowledge) { return Namespace{}, Unknown }

// ConfigMap returns Unknown.
func (None) ConfigMap(context.Context, string, string) (ConfigMap, Knowledge) {
	return ConfigMap{}, Unknown
}

// Mesh returns an unknown mesh config.
func (None) Mesh(context.Context) Mesh { return unknownMesh("") }

// MeshOf returns an unknown mesh config.
func (None) MeshOf(context.Context, string) Mesh { return unknownMesh("") }

// RewritesProbes returns Istio's default.
func (None) RewritesProbes() bool { return true }

// Patience returns Moment.
func (None) Patience() time.Duration { return Moment }

// Object returns Unknown.
func (None) Object(context.Context, Kind, string, string) (Object, Knowledge) {
	return Object{}, Unknown
}

// Objects returns an empty, incomplete list.
func (None) Objects(context.Context, Kind, string) ([]Object, bool) { return nil, false }

// NamespacesWith returns nil.
func (None) NamespacesWith(Kind, string) []string { return nil }

// Matters reports whether Sluice or Istio reads a namespace label or annotation with this key.
func Matters(key string) bool {
	prefix, _, _ := strings.Cut(key, "/")
	return key == "istio-injection" || key == "pod-security.kubernetes.io/enforce" || prefix == "sluice.dev" || prefix == "istio.io" || strings.HasSuffix(prefix, ".istio.io")
}
