package wait

// Silence is an alias of [UnansweredGroup].
//
// Deprecated: Use [UnansweredGroup].
type Silence = UnansweredGroup
