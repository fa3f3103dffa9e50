package app

// Reviewed is an alias of [ReviewedInput].
//
// Deprecated: Use [ReviewedInput].
type Reviewed = ReviewedInput

// Seen is an alias of [SubjectFacts].
//
// Deprecated: Use [SubjectFacts].
type Seen = SubjectFacts

// Waived is an alias of [AppliedWaiver].
//
// Deprecated: Use [AppliedWaiver].
type Waived = AppliedWaiver
