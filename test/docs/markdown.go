// Package docs tests the manual: its links, and the transcripts of commands in it.
package docs

import (
	"regexp"
	"strings"
)

var (
	codeBlock      = regexp.MustCompile("(?ms)^ *```.*?\n *```")
	heading        = regexp.MustCompile(`(?m)^#+ (.*)$`)
	explicitAnchor = regexp.MustCompile(`<a id="([^"]+)">`)
	notInAnchor    = regexp.MustCompile(`[^a-z0-9_-]`)
)

// Anchors returns the URL fragments that a Markdown page defines: those that GitHub derives from
// its headings, and those declared with <a id="NAME">.
func Anchors(page string) []string {
	page = codeBlock.ReplaceAllString(page, "")
	var anchors []string
	for _, match := range heading.FindAllStringSubmatch(page, -1) {
		anchors = append(anchors, notInAnchor.ReplaceAllString(strings.ReplaceAll(strings.ToLower(match[1]), " ", "-"), ""))
	}
	for _, match := range explicitAnchor.FindAllStringSubmatch(page, -1) {
		anchors = append(anchors, match[1])
	}
	return anchors
}
