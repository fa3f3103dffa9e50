package access

// Holder is an alias of [Grantee].
//
// Deprecated: Use [Grantee].
type Holder = Grantee

// Need is an alias of [Requirement].
//
// Deprecated: Use [Requirement].
type Need = Requirement

// Right is an alias of [Permission].
//
// Deprecated: Use [Permission].
type Right = Permission

// Who is an alias of [Requester].
//
// Deprecated: Use [Requester].
type Who = Requester

// Why is an alias of [DecisionReason].
//
// Deprecated: Use [DecisionReason].
type Why = DecisionReason
