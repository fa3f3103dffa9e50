package objects

// Granting is an alias of [ACLSource].
//
// Deprecated: Use [ACLSource].
type Granting = ACLSource
