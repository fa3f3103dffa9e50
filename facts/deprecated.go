package facts

// Judged is an alias of [Instance].
//
// Deprecated: Use [Instance].
type Judged = Instance
