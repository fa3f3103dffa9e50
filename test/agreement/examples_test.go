package agreement

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const examples = "../../examples"

// withoutClients are the examples that name no address.
var withoutClients = []string{"environments", "namespace.yaml", "roles", "rules", "wasm"}

// applied returns the files of an example as its README applies them.
func applied(t *testing.T, name string) []string {
	t.Helper()
	in := func(names ...string) string { return filepath.Join(append([]string{examples}, names...)...) }
	switch name {
	case "rest-apis":
		return []string{in(name), in("identity", "namespaces.yaml"), in("identity", "kafka.yaml")}
	case "failover":
		kafka, err := os.ReadFile(in(name, "kafka.yaml"))
		if err != nil {
			t.Fatal(err)
		}
		files := []string{in(name, "namespaces.yaml"), in(name, "mirror.yaml")}
		for _, namespace := range []string{"kafka", "standby"} {
			placed := strings.NewReplacer("\nmetadata: {", "\nmetadata: {namespace: "+namespace+", ", "\nmetadata:\n", "\nmetadata:\n  namespace: "+namespace+"\n")
			files = append(files, write(t, placed.Replace(string(kafka))))
		}
		return files
	default:
		return []string{in(name)}
	}
}

func TestEveryConnectionOfTheExamplesWorks(t *testing.T) {
	entries, err := os.ReadDir(examples)
	if err != nil {
		t.Fatal(err)
	}
	for _, entry := range entries {
		all := connections(t, applied(t, entry.Name())...)
		if (len(all) == 0) != slices.Contains(withoutClients, entry.Name()) {
			t.Errorf("%s has %d connections", entry.Name(), len(all))
		}
		for _, one := range all {
			if one.Answer != "yes" {
				t.Errorf("%s: %s to %s is %s: %s", entry.Name(), one.From, one.To, one.Answer, one.Because)
			}
		}
	}
}
