package surroundings

// Decided is an alias of [MeshOverrides].
//
// Deprecated: Use [MeshOverrides].
type Decided = MeshOverrides

// Offer is an alias of [ServicePorts].
//
// Deprecated: Use [ServicePorts].
type Offer = ServicePorts
