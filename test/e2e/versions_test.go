package e2e

import "testing"

// The versions under test. With -short only the first is used.

func zooKeeperVersions(t *testing.T) []string { return versions(t, "3.9.5", "3.5.7") }

func versions(t *testing.T, all ...string) []string {
	t.Helper()
	if testing.Short() {
		return all[:1]
	}
	return all
}

// kafkaOnZooKeeper is from the last release line that supports ZooKeeper.
const kafkaOnZooKeeper = "3.9.2"

// kafkaNewest is the version for KRaft tests.
const kafkaNewest = "4.3.1"

// kafkaUpgrade is the version that the identity example is upgraded to.
const kafkaUpgrade = "4.4.0"
