package policies

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/findings/about"
	"github.com/sluice-dev/sluice/internal/rules/subjects"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/verdict"
)

// origin is where a finding comes from. Finding.About is computed from it.
type origin struct {
	rule               *Rule
	class              *facts.Class
	custom             bool
	subject            facts.Instance
	at                 facts.Place
	container, message string
	// merged holds the origins of equal findings, which are reported as one.
	merged []*origin
}

// about returns what the finding is about, including the findings that were merged into it.
func (o *origin) about() verdict.About {
	items := o.items()
	for _, other := range o.merged {
		items = append(items, other.items()...)
	}
	return about.Encode(items)
}

func (o *origin) items() []about.Item {
	items, names := []about.Item{o.whereabouts()}, slices.Concat(subjects.About(o.subject.Named()), o.rule.About)
	if o.custom && o.rule.About == nil && o.subject.Named() == facts.Connection {
		names = append(names, "because")
	}
	lister, _ := o.subject.(about.Lister)
	for _, name := range names {
		row, ok := o.class.Row(name)
		if !ok {
			continue // a fact of another of the rule's subjects
		}
		var all []about.Item
		if lister != nil {
			all = lister.Occurrences(name)
		}
		if len(all) == 0 {
			all = []about.Item{{name: about.Text(row.Value(o.subject))}}
		}
		items = about.Combine(items, all)
	}
	return items
}

// whereabouts returns the part of the identity that no fact provides.
func (o *origin) whereabouts() about.Item {
	item, home := about.Item{}, o.subject.Within()
	// A finding on another object, such as a policy, is shared by all workloads unless it names one.
	// Findings on ACLs and connections are about principals and clients, wherever they are written.
	switch subject := o.subject.Named(); {
	case subject == facts.ACL, subject == facts.Connection, subject == facts.MeshIdentity:
	case o.at.In == nil || strings.Contains(o.message, o.container):
		item["container"] = o.container
	}
	if subject := o.subject.Named(); (subject == facts.Credential || subject == facts.ClientSetting) && o.at.Written.Text != nil {
		item["file"] = o.at.Written.Text.Key // kustomize renames the ConfigMap with every edit
	}
	if row, ok := o.class.Row("container"); ok && facts.IsDescribed(o.subject) {
		item["part"] = stablePath(row.At(o.subject).Node, home.Root, func(*document.Node) string { return "" })
	}
	if o.custom {
		item["path"] = strings.Join(append([]string{stablePath(o.at.Node, o.at.Object(home).Root, digest)}, o.at.Missing...), ".")
		item["path"] = strings.TrimPrefix(item["path"], ".")
		if o.rule.About == nil {
			item["message"] = about.Message(o.message, o.at.Object(home).Name.APIVersion)
		}
	}
	return item
}

// stablePath returns the path of a node without list indexes. An entry is identified by its name or
// ID, or else by the result of unnamed.
func stablePath(node, root *document.Node, unnamed func(entry *document.Node) string) string {
	if node == nil || node == root || node.Parent() == nil {
		return ""
	}
	above := stablePath(node.Parent(), root, unnamed)
	if node.Parent().Kind != document.Sequence {
		return strings.TrimPrefix(above+"."+node.Key, ".")
	}
	for _, key := range []string{"name", "id"} {
		if name := node.Get(key); name != nil && name.Value != "" {
			return above + "[" + name.Value + "]"
		}
	}
	return above + "[" + unnamed(node) + "]"
}

// digest hashes the content of a node, regardless of the order of its keys and lists.
func digest(node *document.Node) string {
	parts := strs.Of(node.Children, func(child *document.Node) string { return child.Key + ":" + digest(child) })
	slices.Sort(parts)
	sum := sha256.Sum256([]byte(node.Value + "\x00" + strings.Join(parts, "\x00")))
	return hex.EncodeToString(sum[:6])
}

// unknownAbout returns a fact in a rule's About that none of its subjects has, or "".
func unknownAbout(rule *Rule) string {
	for _, fact := range rule.About {
		if !slices.ContainsFunc(rule.Subjects, func(subject facts.Subject) bool { _, ok := classOf(subject).Row(fact); return ok }) {
			return fact
		}
	}
	return ""
}
