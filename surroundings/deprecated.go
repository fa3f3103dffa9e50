package surroundings

import "context"

// Decided is an alias of [MeshOverrides].
//
// Deprecated: Use [MeshOverrides].
type Decided = MeshOverrides

// Offer is an alias of [ServicePorts].
//
// Deprecated: Use [ServicePorts].
type Offer = ServicePorts

// ParseDelivery returns the inbound delivery mode of a MeshConfig in YAML.
//
// Deprecated: Use the Delivery field of [Mesh].
func ParseDelivery(meshConfig string) (Delivery, error) {
	mesh, err := parseMesh(meshConfig, "")
	return mesh.Delivery, err
}

// Delivery returns the address to which sidecars deliver inbound connections.
//
// Deprecated: Use Mesh(ctx).Delivery.
func (c *Cluster) Delivery(ctx context.Context) Delivery { return c.Mesh(ctx).Delivery }

// RootNamespace returns Istio's root namespace, or "" if it is unknown.
//
// Deprecated: Use Mesh(ctx).RootNamespace.
func (c *Cluster) RootNamespace() string { return c.Mesh(context.Background()).RootNamespace }

// Delivery returns the address to which sidecars deliver inbound connections.
//
// Deprecated: Use Mesh(ctx).Delivery.
func (f *Files) Delivery(ctx context.Context) Delivery { return f.Mesh(ctx).Delivery }

// RootNamespace returns Istio's root namespace, or "" if it is unknown.
//
// Deprecated: Use Mesh(ctx).RootNamespace.
func (f *Files) RootNamespace() string { return f.Mesh(context.Background()).RootNamespace }

// Delivery returns the address to which sidecars deliver inbound connections.
//
// Deprecated: Use Mesh(ctx).Delivery.
func (n None) Delivery(ctx context.Context) Delivery { return n.Mesh(ctx).Delivery }

// RootNamespace returns Istio's root namespace, or "" if it is unknown.
//
// Deprecated: Use Mesh(ctx).RootNamespace.
func (n None) RootNamespace() string { return n.Mesh(context.Background()).RootNamespace }
