package script

// Mounted is an alias of [MountedFile].
//
// Deprecated: Use [MountedFile].
type Mounted = MountedFile

// SeenConfigMap is an alias of [ResolvedConfigMap].
//
// Deprecated: Use [ResolvedConfigMap].
type SeenConfigMap = ResolvedConfigMap

// Sight is an alias of [Resolver].
//
// Deprecated: Use [Resolver].
type Sight = Resolver

// Writing is an alias of [WriteMode].
//
// Deprecated: Use [WriteMode].
type Writing = WriteMode

// Written is an alias of [FileWrite].
//
// Deprecated: Use [FileWrite].
type Written = FileWrite
