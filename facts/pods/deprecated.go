package pods

// Door is an alias of [ClientListener].
//
// Deprecated: Use [ClientListener].
type Door = ClientListener

// Knowing is an alias of [AuthMethod].
//
// Deprecated: Use [AuthMethod].
type Knowing = AuthMethod

// Offer is an alias of [ExternalPort].
//
// Deprecated: Use [ExternalPort].
type Offer = ExternalPort

// Reach is an alias of [SelectingService].
//
// Deprecated: Use [SelectingService].
type Reach = SelectingService

// ReachPort is an alias of [ServicePort].
//
// Deprecated: Use [ServicePort].
type ReachPort = ServicePort
