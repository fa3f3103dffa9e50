//go:build !unix

package atomicfile

import "os"

// keepOwner does nothing on this platform, where a new file inherits its permissions.
func keepOwner(*os.File, os.FileInfo) error { return nil }
