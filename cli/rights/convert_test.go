package rights

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/cli/aclinput"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/system/inventory"
)

// readBack parses ACLs as the commands do.
func readBack(t *testing.T, text string) []access.Binding {
	t.Helper()
	file := filepath.Join(t.TempDir(), "acls")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	a := &app.App{Stderr: &app.Screen{Writer: io.Discard}, Stdout: &app.Screen{Writer: io.Discard}, ContextRead: map[string]*document.File{}, Warned: map[string]bool{}}
	reader := aclinput.New(a, inventory.Selection{TrustDomain: "cluster.local"})
	all, err := reader.ReadACLs(t.Context(), []string{file}, false)
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return all.Index().Bindings()
}

// inJob returns a Job manifest that runs the commands.
func inJob(t *testing.T, commands string) string {
	t.Helper()
	script, err := json.Marshal([]string{"sh", "-c", commands})
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf(`{"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": "acls"}, "spec": {"template": {"spec": {"containers": [{"name": "a", "command": %s}]}}}}`, script)
}

func TestConvertRoundTrip(t *testing.T) {
	listings, err := txtar.ParseFile("testdata/listings.txtar")
	if err != nil {
		t.Fatal(err)
	}
	for _, listing := range listings.Files {
		t.Run(listing.Name, func(t *testing.T) {
			listed := readBack(t, string(listing.Data))
			if len(listed) == 0 {
				t.Fatal("no ACLs were read")
			}
			for _, form := range []string{asList, asCommands, asKafkaUsers, asRoles} {
				w := &aclWriter{form: form}
				w.Cluster, w.TrustDomain = "events", "cluster.local"
				text, rest := w.text(listed)
				if form == asCommands {
					text = inJob(t, text)
				}
				back := readBack(t, text)
				for _, b := range rest {
					for operation := range b.Operation.Each() {
						b.Operation = operation
						back = append(back, b)
					}
				}
				if back = access.New(back, access.Config{}).Bindings(); !slices.Equal(back, listed) {
					t.Errorf("round trip through %s: got\n%s\nwant\n%s", form, access.WriteList(back), access.WriteList(listed))
				}
				if len(rest) > 0 && form != asKafkaUsers {
					t.Errorf("format %s cannot express %s", form, rest)
				}
			}
		})
	}
}
