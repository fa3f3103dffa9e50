package cluster

// Looking is an alias of [ConnectionFlags].
//
// Deprecated: Use [ConnectionFlags].
type Looking = ConnectionFlags
