package companions

// Around is an alias of [Inputs].
//
// Deprecated: Use [Inputs].
type Around = Inputs

// Left is an alias of [Omission].
//
// Deprecated: Use [Omission].
type Left = Omission
