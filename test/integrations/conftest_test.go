package integrations

import (
	"os"
	"path/filepath"
	"testing"
)

// Unlike OPA, conftest evaluates each element of the input array separately.
func TestConftestFindsWhatCheckFinds(t *testing.T) {
	if testing.Short() {
		t.Skip("conftest takes minutes to build")
	}
	directory := written(t, map[string]string{
		"kafka.yaml": example(t, "kafka.yaml"), "namespace.yaml": example(t, "namespace.yaml"), "zookeeper.yaml": example(t, "zookeeper.yaml"),
	})
	facts, stderr, err := in(directory, nil, sluice(t), "facts", "-o", "json", ".")
	if err != nil {
		t.Fatalf("%v: %s", err, stderr)
	}
	if err := os.WriteFile(filepath.Join(directory, "facts.json"), []byte(facts), 0o600); err != nil {
		t.Fatal(err)
	}
	stdout, stderr, err := in(directory, nil, tool(t, "CONFTEST", "conftest"),
		"test", "--no-color", "-p", absolute(t, filepath.Join(root, "policies", "rules")), "facts.json")
	if err == nil {
		t.Errorf("it passed:\n%s", stdout)
	}
	contains(t, stdout+stderr, "FAIL - facts.json - main - StatefulSet kafka: User:ANONYMOUS is a super user",
		"[identity/anonymous-super-user]", " 0 warnings, 1 failure,")
}
