package links

// Dialled is an alias of [Destination].
//
// Deprecated: Use [Destination].
type Dialled = Destination

// Listening is an alias of [ListeningPort].
//
// Deprecated: Use [ListeningPort].
type Listening = ListeningPort

// Sending is an alias of [OutboundDecision].
//
// Deprecated: Use [OutboundDecision].
type Sending = OutboundDecision

// Taking is an alias of [InboundDecision].
//
// Deprecated: Use [InboundDecision].
type Taking = InboundDecision

// Way is an alias of [IngressPath].
//
// Deprecated: Use [IngressPath].
type Way = IngressPath
