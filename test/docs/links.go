package docs

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	printedLink = regexp.MustCompile(`\bdocs/([a-z/-]+\.md(?:#[a-z0-9-]+)?)`)
	// The comments of the chart's values become docs/values.md, so their links are relative to docs/.
	valuesLink = regexp.MustCompile(`\]\(([a-z/-]+\.md(?:#[a-z0-9-]+)?)\)`)
	otherSite  = regexp.MustCompile(`https?://[^\s"]+`)
)

// PrintedLinks returns the links to the manual in messages, help, rules, alerts, dashboards and
// chart values, each with one of the files that contain it.
func PrintedLinks(t testing.TB) map[string]string {
	t.Helper()
	links := map[string]string{}
	for name, source := range Sources(t, `\.(go|rego|java|yaml|json|tpl|txt|html)$`) {
		source = otherSite.ReplaceAllString(strings.ReplaceAll(source, "https://github.com/sluice-dev/sluice/blob/main/", ""), "")
		matches := printedLink.FindAllStringSubmatch(source, -1)
		if name == "charts/sluice/values.yaml" {
			matches = append(matches, valuesLink.FindAllStringSubmatch(source, -1)...)
		}
		for _, match := range matches {
			links["docs/"+match[1]] = name
		}
	}
	return links
}

// Resolve returns an error unless link, a path from the repository's root with an optional
// fragment, leads to a file, and to an anchor if the file is one of pages.
func Resolve(pages map[string]string, link string) error {
	file, fragment, _ := strings.Cut(link, "#")
	if _, err := os.Stat(filepath.Join(Root, file)); err != nil {
		return fmt.Errorf("%s, which does not exist", file)
	}
	if page, ok := pages[file]; ok && fragment != "" && !slices.Contains(Anchors(page), fragment) {
		return fmt.Errorf("%s, but the page has no such anchor", link)
	}
	return nil
}
