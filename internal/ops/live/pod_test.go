package live

import (
	"fmt"
	"strings"
	"testing"
)

func TestZooKeeperModeNeedsAnExplicitAnswer(t *testing.T) {
	for answer, want := range map[string]string{
		"Zookeeper version: 3.9.5\nZxid: 0x1\nMode: follower\nNode count: 5\n": `"follower" <nil>`,
		"This ZooKeeper instance is not currently serving requests\n":          `"" <nil>`,
		"": "did not report its mode",
		"srvr is not executed because it is not in the whitelist.\n": "did not report its mode",
		strings.Repeat("x", 2*maxStatusSize) + "\nMode: leader\n":    "did not report its mode",
	} {
		mode, err := readMode(strings.NewReader(answer))
		if got := fmt.Sprintf("%q %v", mode, err); !strings.Contains(got, want) {
			t.Errorf("%.40q: %s", answer, got)
		}
	}
}
