package companions_test

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/cli"
)

func TestKustomizeRendersWhatIsWritten(t *testing.T) {
	sluice := func(t *testing.T, arguments ...string) string {
		t.Helper()
		var out, failed bytes.Buffer
		if code := cli.Run(t.Context(), arguments, strings.NewReader(""), &out, &failed); code != 0 {
			t.Fatalf("%v: exit code %d: %s", arguments, code, &failed)
		}
		return out.String()
	}
	outputs := map[string]string{
		"examples":         sluice(t, "companions", "../examples/namespace.yaml", "../examples/kafka.yaml", "../examples/zookeeper.yaml"),
		"identity example": sluice(t, "companions", "../examples/identity"),
		"ambient example":  sluice(t, "companions", "../examples/ambient"),
	}
	for _, a := range archives(t) {
		outputs[a.name()] = a.get(written) // TestGolden keeps it current
	}
	for name, text := range outputs {
		if text == "" {
			continue
		}
		t.Run(name, func(t *testing.T) {
			directory := t.TempDir()
			for file, content := range map[string]string{written: text, "kustomization.yaml": "resources: [" + written + "]"} {
				if err := os.WriteFile(filepath.Join(directory, file), []byte(content), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			const label = "app.kubernetes.io/managed-by: sluice"
			if got, want := strings.Count(sluice(t, "inject", "-k", directory), label), strings.Count(text, label); got != want {
				t.Errorf("%d objects were rendered, want %d", got, want)
			}
		})
	}
}
