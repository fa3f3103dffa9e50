package discovery

import (
	"bytes"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/findings/unread"
)

func mayBeHook(text []byte) bool {
	return bytes.Contains(text, []byte("helm.sh/hook")) || bytes.Contains(text, []byte("argocd.argoproj.io/hook"))
}

var (
	// installHooks run when a release is installed or upgraded. The others run when it is tested, rolled back or deleted.
	installHooks = regexp.MustCompile(`install|upgrade|Sync$|Sync *,`)
	// skippedByFlux and removedOnSuccess match annotations with which an object may not be in the cluster.
	skippedByFlux    = regexp.MustCompile(`kustomize\.toolkit\.fluxcd\.io/(ssa"?: *"?(Ignore|IfNotPresent)|reconcile"?: *"?disabled)`)
	removedOnSuccess = regexp.MustCompile(`hook-delete-policy"?:.*(hook-succeeded|HookSucceeded)`)
)

// dropUndeployed removes the objects that do not stay in the cluster: hooks that no installation runs, and those
// that a later source of the Application replaces. It lists the ones that may not be there as they are written.
func (d *discovery) dropUndeployed(p *Part) {
	if p.by == nil && p.Kind != Chart {
		return
	}
	replaced := map[string]bool{}
	for _, later := range p.overriding {
		for _, one := range d.objects(later, nil) {
			replaced[one.id("")] = true
		}
	}
	if len(replaced) > 0 || mayBeHook(p.text) {
		p.drop(func(text []byte, _ string) bool {
			root, err := document.ReadText(string(text))
			return err == nil && (replaced[object{Node: root}.id("")] || isIdleHook(p, root))
		})
	}
	for _, one := range d.objects(p, func(text []byte) bool {
		return mayBeHook(text) || bytes.Contains(text, []byte("sops")) || bytes.Contains(text, []byte("kustomize."+fluxGroup+"/"))
	}) {
		text, isEncrypted := one.doc.File.Data[one.doc.Start:one.doc.End], one.Get("sops") != nil && one.kind() != "Secret"
		var why string
		switch {
		case isEncrypted:
			why = "is encrypted"
		case skippedByFlux.Match(text):
			why = "is not kept up to date by Flux"
		case removedOnSuccess.Match(text):
			why = "is a hook that is deleted once it has run"
		default:
			continue
		}
		if scope := unread.OfText(text, p.Namespace); isEncrypted || !isTask(one.Node) && (scope.Policies || scope.Access) {
			d.note(p, one.doc.Position(one.Node), one.id("")+" "+why, "pass the object that is in the cluster instead", scope)
		}
	}
}

// isTask reports whether an object is a pod that runs once, or something that such a pod needs.
func isTask(root *document.Node) bool {
	return slices.Contains([]string{"Job", "Pod", "ConfigMap", "Secret", "ServiceAccount"}, root.Get("kind").Text())
}

// isIdleHook reports whether an object is a hook that no installation creates. A task is kept, since it may be a client.
func isIdleHook(p *Part, root *document.Node) bool {
	annotations := root.At("metadata", "annotations")
	events := ""
	if p.Kind == Chart || p.isApplication() {
		events = annotations.Get("helm.sh/hook").Text()
	}
	if own := annotations.Get("argocd.argoproj.io/hook").Text(); own != "" && p.isApplication() {
		events = own
	}
	return events == "Skip" || events != "" && !installHooks.MatchString(strings.TrimSpace(events)) && !isTask(root)
}

// markLeftOut finds the entry points that are below a declared path and were left out there, and what they declare.
func (d *discovery) markLeftOut() {
	for _, p := range d.parts {
		if p.root == p && !p.asGiven && !p.foreign && !d.isNamed(p.path) {
			p.unlisted = p.unlisted || d.isLeftOut(p)
		}
	}
	for _, p := range d.parts {
		p.unlisted = p.root.unlisted
	}
}

func (d *discovery) isLeftOut(p *Part) bool {
	// An Application that is applied by hand may be anywhere, so only a directory of Applications leaves one out.
	leavesOut := func(by *Part) bool { return !by.dropped && by.root != p && (!p.delegates || by.delegates) }
	top := d.argumentOf(p.path)
	for directory := filepath.Dir(p.path); top != "" && len(directory) >= len(top); directory = filepath.Dir(directory) {
		if slices.ContainsFunc(d.declaredPaths[directory], leavesOut) {
			return true
		}
		if directory == top {
			break
		}
	}
	return false
}
