package charts

import (
	"bytes"
	"os"
	"regexp"
	"testing"

	"github.com/sluice-dev/sluice/internal/findings"
)

func TestGeneratedVersions(t *testing.T) {
	version, appVersion := regexp.MustCompile(`(?m)^version: .*$`), regexp.MustCompile(`(?m)^appVersion: .*$`)
	for _, file := range []string{"sluice/Chart.yaml", "helm-plugin/plugin.yaml"} {
		got, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		want := version.ReplaceAll(got, []byte("version: "+findings.Version))
		want = appVersion.ReplaceAll(want, []byte("appVersion: v"+findings.Version))
		if *update {
			if err := os.WriteFile(file, want, 0o644); err != nil {
				t.Fatal(err)
			}
		} else if !bytes.Equal(got, want) {
			t.Errorf("%s does not have version %s of internal/findings/versions.go: run make generate", file, findings.Version)
		}
	}
}
