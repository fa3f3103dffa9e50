package docs

import (
	"regexp"
	"strings"
	"testing"
)

var (
	namedTest    = regexp.MustCompile(`\[(Test\w+)\]\(\.\./([^)]+)\)`)
	declaredTest = regexp.MustCompile(`(?m)^func (Test\w+)\(t \*testing\.T\)`)
)

// The table of claims is written by hand, so it could otherwise outlive a test or miss a new one.
func TestClaimsNameTheTestsThatExist(t *testing.T) {
	page := Files(t, `^docs/testing\.md$`)["docs/testing.md"]
	sources := Files(t, `_test\.go$`)
	for _, match := range namedTest.FindAllStringSubmatch(page, -1) {
		if name, file := match[1], match[2]; !strings.Contains(sources[file], "\nfunc "+name+"(") {
			t.Errorf("docs/testing.md names %s, which is not in %s", name, file)
		}
	}
	for file, source := range sources {
		// The throughput test makes no claim; its figures are in docs/performance.md.
		if !strings.HasPrefix(file, "test/e2e/") || file == "test/e2e/throughput_test.go" {
			continue
		}
		for _, match := range declaredTest.FindAllStringSubmatch(source, -1) {
			if !strings.Contains(page, "["+match[1]+"]") {
				t.Errorf("docs/testing.md has no claim for %s in %s", match[1], file)
			}
		}
	}
}
