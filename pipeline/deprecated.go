package pipeline

// Arrival is an alias of [ClientIdentity].
//
// Deprecated: Use [ClientIdentity].
type Arrival = ClientIdentity

// Beside is an alias of [ObjectCompanions].
//
// Deprecated: Use [ObjectCompanions].
type Beside = ObjectCompanions

// Described is an alias of [ObjectLookup].
//
// Deprecated: Use [ObjectLookup].
type Described = ObjectLookup

// Endings is an alias of [BlockedConnections].
//
// Deprecated: Use [BlockedConnections].
type Endings = BlockedConnections
