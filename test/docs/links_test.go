package docs

import (
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var markdownLink = regexp.MustCompile(`\]\(([^)]+)\)`)

func TestLinksBetweenPagesResolve(t *testing.T) {
	pages := Files(t, `\.md$`)
	for name, page := range pages {
		for _, match := range markdownLink.FindAllStringSubmatch(codeBlock.ReplaceAllString(page, ""), -1) {
			switch target := match[1]; {
			case strings.Contains(target, "://"):
			case strings.HasPrefix(target, "#"):
				checkLink(t, pages, name, name+target)
			default:
				checkLink(t, pages, name, path.Join(path.Dir(name), target))
			}
		}
	}
}

var printedLink = regexp.MustCompile(`\bdocs/[a-z/-]+\.md(#[a-z0-9-]+)?`)

// Messages, rules, alerts and dashboards link to the manual.
func TestLinksFromTheProductResolve(t *testing.T) {
	pages := Files(t, `\.md$`)
	otherSite := regexp.MustCompile(`https?://[^\s"]+`)
	for name, source := range Sources(t, `\.(go|rego|java|yaml|json|tpl|txt|html)$`) {
		source = otherSite.ReplaceAllString(strings.ReplaceAll(source, "https://github.com/sluice-dev/sluice/blob/main/", ""), "")
		for _, target := range printedLink.FindAllString(source, -1) {
			checkLink(t, pages, name, target)
		}
	}
}

func checkLink(t *testing.T, pages map[string]string, from, target string) {
	t.Helper()
	file, fragment, _ := strings.Cut(target, "#")
	if _, err := os.Stat(filepath.Join(Root, file)); err != nil {
		t.Errorf("%s links to %s, which does not exist", from, file)
	} else if page, ok := pages[file]; ok && fragment != "" && !slices.Contains(Anchors(page), fragment) {
		t.Errorf("%s links to %s, but the page has no such anchor", from, target)
	}
}

func TestContentsListEveryPage(t *testing.T) {
	pages := Files(t, `^docs/[^/]+\.md$`)
	for name := range pages {
		if file := path.Base(name); file != "README.md" && !strings.Contains(pages["docs/README.md"], "("+file+")") {
			t.Errorf("docs/README.md does not link to %s", file)
		}
	}
}
