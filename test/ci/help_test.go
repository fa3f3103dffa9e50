package ci

import (
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/test/docs"
)

func TestHelpListsEveryDescribedTarget(t *testing.T) {
	if _, err := exec.LookPath("make"); err != nil {
		t.Skip(err)
	}
	help, err := exec.CommandContext(t.Context(), "make", "-C", docs.Root, "help").CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, help)
	}
	described := regexp.MustCompile(`(?m)^([^\s#:]+):.*## `)
	for name, content := range docs.Files(t, `^Makefile$|\.mk$`) {
		for _, match := range described.FindAllStringSubmatch(content, -1) {
			if !strings.Contains(string(help), "make "+match[1]+" ") {
				t.Errorf("make help lacks %s of %s", match[1], name)
			}
		}
	}
}
