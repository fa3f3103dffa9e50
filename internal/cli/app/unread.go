package app

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/files/input"
	"github.com/sluice-dev/sluice/internal/files/overlay"
	"github.com/sluice-dev/sluice/internal/findings/unread"
	"github.com/sluice-dev/sluice/internal/repository/discovery"
)

// Unread returns the run's list of what was not read or not decided.
func (a *App) Unread() *unread.List {
	if a.unread == nil {
		a.unread = &unread.List{}
	}
	return a.unread
}

// WarnOfUnread prints the run's list, unless a report on standard output has shown it.
func (a *App) WarnOfUnread() {
	for _, line := range a.Unread().Pending() {
		a.Warn(errors.New(line))
	}
}

// ForgetUnread prints the list and starts a new one, for a command that compares two inputs.
func (a *App) ForgetUnread() {
	a.WarnOfUnread()
	a.unread = nil
}

// Unread returns the items that concern the reviewed environment, and one for each input that is reported as an error.
// It is complete once EachObject has run.
func (r *Review) Unread() []unread.Item {
	return append(r.app.Unread().In(r.environment), r.unreadable...)
}

func (r *Review) noteUnreadable(in *Input) {
	r.unreadable = append(r.unreadable, unread.Item{File: in.Name, Message: "this file could not be read", Remedy: "correct it, or skip it with --exclude", Scope: unread.Anything("")})
}

// Excuses reports whether a file with a syntax error is no manifest, or is a template, which it then lists.
func (r *Review) Excuses(in *Input, file *document.File) bool {
	item := unread.Item{File: in.Name, Message: "this template was not rendered", Remedy: "pass its output, or skip it with --exclude"}
	switch chart := in.Chart(); {
	case in.rendered:
		return false
	case chart != "":
		item.File, item.Message, item.Remedy = filepath.Join(chart, "Chart.yaml"), "the templates of this chart were not rendered", "pass the output of helm template "+chart
	case input.IsLFSPointer(file.Data) && in.Found && !in.IsListed():
		item.Message, item.Remedy = "this file is a Git LFS pointer", "run git lfs pull, or skip it with --exclude"
		if filepath.Ext(in.Name) != ".json" {
			item.Scope = unread.Anything("")
		}
		r.app.Unread().Add(r.environment, item)
		return true
	case in.IsForeign(file) && (input.IsYAML(file.Data) || unread.ToolOf(in.Name) != ""):
		return true
	case in.IsForeign(file) && !isTemplate(file):
		item.Message, item.Remedy = "this file is not valid JSON", "correct it, or skip it with --exclude"
	case in.IsForeign(file):
	case !in.Found || in.IsListed() || !in.isAmongRendered() || !isTemplate(file):
		return false
	}
	item.Scope = unread.OfText(file.Data, r.app.Namespace)
	r.app.Unread().Add(r.environment, item)
	return true
}

// isAmongRendered reports whether the input is from a repository with kustomizations or charts. In a directory
// of plain manifests, a template is an error.
func (in *Input) isAmongRendered() bool {
	return in.environment != nil && slices.ContainsFunc(in.environment.Parts, func(p *discovery.Part) bool { return p.Kind != discovery.Manifests })
}

// maxUnread limits the items about one file.
const maxUnread = 5

// noteUnread lists a document that looks like a manifest, but has content that is not checked. count is the
// number of items about its file.
func (r *Review) noteUnread(in *Input, doc *document.Document, count *int) {
	if item, ok := unread.OfRepeated(doc, r.app.Namespace); ok && doc.Root.Get("kind") != nil {
		r.app.Unread().Add(r.environment, item)
	}
	node, message, remedy := unchecked(in, doc.Root)
	if node == nil {
		return
	}
	at := doc.Position(node)
	if *count++; *count > maxUnread {
		at, message, remedy = document.Position{File: in.Name}, fmt.Sprintf("more than %d documents were not checked", maxUnread), "see the first ones"
	}
	scope := unread.Scope{}
	if kind := node.Get("kind").Text(); kind == "Template" || kind == "Table" || node.Get("items") != nil {
		scope = unread.OfText(doc.File.Data[doc.Start:doc.End], r.app.Namespace) // kubectl rejects the others
	}
	r.app.Unread().Add(r.environment, unread.At(at, message, remedy, scope))
}

// unchecked returns the first node with content that is not checked, or nil.
func unchecked(in *Input, root *document.Node) (node *document.Node, message, remedy string) {
	items, isList := root.ListItems()
	for _, item := range items {
		if item.Kind != document.Mapping {
			return item, "this item of the list is not an object, and was not checked", "replace it with the object"
		}
		if node, message, remedy = unchecked(in, item); node != nil {
			return node, message, remedy
		}
	}
	kind, version := root.Get("kind").Text(), root.Get("apiVersion").Text()
	switch {
	case isList:
	case kind == "Template" && len(root.Get("objects").Items()) > 0:
		return root, "the objects of this OpenShift template were not checked", "pass the output of oc process instead"
	case kind == "Table" && strings.HasPrefix(version, "meta.k8s.io/"):
		return root, "the rows of this table were not checked", "pass the output of kubectl get -o yaml instead"
	case kind != "" && version != "", overlay.IsKustomization(in.Name) && !in.rendered:
	case !in.Found || in.IsListed() || root.Get("items") != nil || root.Get("metadata") != nil && (root.Get("spec") != nil || kind+version != ""):
		missing := "kind"
		if kind != "" {
			missing = "apiVersion"
		}
		return root, "this object has no " + missing + ", so it may not have been checked, and kubectl rejects it", "add the field, or skip the file with --exclude"
	}
	return nil, "", ""
}
