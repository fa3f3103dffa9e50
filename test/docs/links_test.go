package docs

import (
	"path"
	"regexp"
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

// Messages, rules, alerts and dashboards link to the manual.
func TestLinksFromTheProductResolve(t *testing.T) {
	pages := Files(t, `\.md$`)
	for link, source := range PrintedLinks(t) {
		checkLink(t, pages, source, link)
	}
}

func checkLink(t *testing.T, pages map[string]string, from, target string) {
	t.Helper()
	if err := Resolve(pages, target); err != nil {
		t.Errorf("%s links to %v", from, err)
	}
}

// moved starts a page that only exists because a released version prints its path.
const moved = "# Moved\n"

func TestContentsListEveryPage(t *testing.T) {
	pages := Files(t, `^docs/[^/]+\.md$`)
	for name, page := range pages {
		if file := path.Base(name); file != "README.md" && !strings.HasPrefix(page, moved) && !strings.Contains(pages["docs/README.md"], "("+file+")") {
			t.Errorf("docs/README.md does not link to %s", file)
		}
	}
}
