package baseline

import (
	"regexp"
	"strings"
	"sync"

	"github.com/sluice-dev/sluice/internal/findings/about"
	"github.com/sluice-dev/sluice/verdict"
)

// rewording translates a value that a release wrote in the about field to the current one.
type rewording struct {
	// rule is empty for all rules.
	rule, key string
	released  *regexp.Regexp
	// current may refer to the groups of released.
	current string
}

// rewordings needs a row whenever the text of a fact that identifies findings changes. The first that
// fits applies. 0.2 and 0.3 identified most problems with mesh identity by their message.
var rewordings = sync.OnceValue(func() (all []rewording) {
	for _, row := range [][4]string{
		{"", "invalid", `the verb grant only applies to topics, groups(?: and transactionalids|, transactionalids, subjects and connectors)`, "the verb grant only applies to topics, groups, transactionalids, subjects, connectors and adminpaths"},
		{"", "detail", `the broker config depends on the mesh identity plugin: .*? \(` + codeForm + `\).*`, "$1"},
		{"", "detail", `(?:the broker config depends on the mesh identity plugin|the node gets no mesh identity in phase moved): .*`, "lost"},
		{"", "detail", `whether the identity header reaches the node is unknown.*`, "header-unknown"},
		{"", "detail", `mesh identity is requested, but whether the node gets it is unknown.*`, "no-settings"},
		{"", "detail", `whether the node loses mesh identity is unknown.*`, "pods-unknown"},
		{"", "detail", `ambient clients (?:may )?reach (?:the broker pods|Service (\S+)) through the waypoint (\S+), so .*`, "$2 $1"},
		{"", "detail", `(.+) is not in super\.users of (.+), so (.+) is denied CLUSTER_ACTION`, "$1, $2, $3"},
		{"", "detail", `\S+ is (.+), but the mesh's trust domain is (\S+): with this config .*`, "$1 $2"},
		{"identity/ambient-clients-rejected", "detail", `the broker's sidecar(?:, Istio | does not accept HBONE).*`, "tunnel"},
		{"identity/ambient-clients-rejected", "detail", `.* .*`, "filter"},
	} {
		all = append(all, rewording{row[0], row[1], regexp.MustCompile(`(?s)^(?:` + row[2] + `)$`), row[3]})
	}
	return all
})

const codeForm = `([a-z-]+/[a-z-]+)`

var releasedSkip = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`(?s)^mesh identity was requested but skipped: (.*?)(?: \(` + codeForm + `\))?$`)
})

// reword updates an item of an earlier release.
func reword(rule string, item about.Item) {
	if found := releasedSkip().FindStringSubmatch(item["detail"]); found != nil {
		item["detail"] = about.Skip(verdict.Code(found[2]), found[1])
		return
	}
	for _, row := range rewordings() {
		if value := item[row.key]; (row.rule == "" || row.rule == rule) && row.released.MatchString(value) {
			item[row.key] = strings.TrimSpace(row.released.ReplaceAllString(value, row.current))
			return
		}
	}
}
