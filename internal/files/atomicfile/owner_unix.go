//go:build unix

package atomicfile

import (
	"os"
	"syscall"
)

// keepOwner copies the owner of old to fresh when running as root. Other users cannot change
// ownership, so they own the new file, as with an editor.
func keepOwner(fresh *os.File, old os.FileInfo) error {
	owner, ok := old.Sys().(*syscall.Stat_t)
	if ok && os.Geteuid() == 0 {
		return fresh.Chown(int(owner.Uid), int(owner.Gid))
	}
	return nil
}
