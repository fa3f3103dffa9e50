package workload

// Hindrance is an alias of [ListenerProblem].
//
// Deprecated: Use [ListenerProblem].
type Hindrance = ListenerProblem

// Lever is an alias of [Toggle].
//
// Deprecated: Use [Toggle].
type Lever = Toggle

// Reading is an alias of [EnvironmentUse].
//
// Deprecated: Use [EnvironmentUse].
type Reading = EnvironmentUse
