package operators

// Described is an alias of [DescribedPod].
//
// Deprecated: Use [DescribedPod].
type Described = DescribedPod

// Exposed is an alias of [ExternalListener].
//
// Deprecated: Use [ExternalListener].
type Exposed = ExternalListener

// Made is an alias of [GeneratedPods].
//
// Deprecated: Use [GeneratedPods].
type Made = GeneratedPods
