package main

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/sluice-dev/sluice/release/image"
)

// A released chart must install the matching image without any values.
func TestTheChartOfAReleaseInstallsItsImage(t *testing.T) {
	helm := os.Getenv("HELM")
	if helm == "" {
		helm = filepath.Join("..", "bin", "tools", "helm")
	}
	if _, err := os.Stat(helm); err != nil {
		t.Fatalf("%v: run \"make test-tools\" in the root of the project, or set HELM", err)
	}
	for version, file := range map[string]string{"v1.2.3": "sluice-1.2.3.tgz", "v1.2.3-dev-0a1b2c3-dirty": "sluice-1.2.3-dev-0a1b2c3-dirty.tgz"} {
		r := release{root: "..", out: t.TempDir(), about: image.About{Version: version, Created: time.Unix(1_700_000_000, 0)}}
		archive, err := r.packChart()
		if err != nil {
			t.Fatal(err)
		}
		if filepath.Base(archive) != file {
			t.Errorf("%s: the chart is called %s", version, filepath.Base(archive))
		}
		first, err := os.ReadFile(archive)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := r.packChart(); err != nil {
			t.Fatal(err)
		}
		if again, err := os.ReadFile(archive); err != nil || !bytes.Equal(first, again) {
			t.Errorf("%s: the same revision gives other bytes (%v)", version, err)
		}
		home := t.TempDir()
		command := exec.CommandContext(t.Context(), helm, "template", "sluice", archive, "--kube-version", "1.36.0")
		command.Env = append(os.Environ(), "HELM_CACHE_HOME="+home, "HELM_CONFIG_HOME="+home, "HELM_DATA_HOME="+home)
		said, err := command.CombinedOutput()
		if err != nil || !strings.Contains(string(said), "image: ghcr.io/sluice-dev/sluice:"+version) && !strings.Contains(string(said), `image: "ghcr.io/sluice-dev/sluice:`+version+`"`) {
			t.Errorf("%s: %v\n%s", version, err, said)
		}
	}
}
