package mutators

import (
	"strings"

	"gomodules.xyz/jsonpatch/v2"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// TakeBack reverts the changes that the admission policy listed in PolicyAnnotation, and returns
// the patch. The webhook then decides as if there were no policy, using its current settings and
// the information that CEL expressions cannot access.
func TakeBack(pod *document.Node) []jsonpatch.Operation {
	changed := pod.At("metadata", "annotations", PolicyAnnotation)
	if changed == nil {
		return nil
	}
	editor := document.NewEditor(pod)
	for code := range strings.SplitSeq(changed.Text(), ",") {
		switch verdict.Code(code) {
		case verdict.HoldSet, verdict.HoldMerged:
			revertHold(editor, pod)
		case verdict.ListenSet, verdict.ListenFlipped, verdict.ListenAppended:
			revertQuorumListen(editor, pod, verdict.Code(code))
		case verdict.LinksDisabled:
			editor.SetSpec(pod, "enableServiceLinks", document.NewBool(true))
		default: // not one of Sluice's codes
		}
	}
	editor.Remove(changed)
	return editor.Operations()
}

// revertHold removes HoldField from the proxy config.
func revertHold(editor *document.Editor, pod *document.Node) {
	config := pod.At("metadata", "annotations", mesh.ProxyConfigAnnotation)
	alone := false
	text, err := document.EditText(config.Text(), func(root *document.Node, e *document.Editor) {
		if hold := root.Get(mesh.HoldField); hold != nil {
			alone = len(root.Entries()) == 1
			e.Remove(hold)
		}
	})
	switch {
	case alone:
		editor.Remove(config)
	case err == nil && text != config.Text():
		editor.Replace(config, document.NewString(text))
	}
}

// revertQuorumListen restores the variable that enabled quorumListenOnAllIPs. how is the reason
// code of the original change.
func revertQuorumListen(editor *document.Editor, pod *document.Node, how verdict.Code) {
	levers := workload.Levers(catalogue.ZooKeeperProduct, quorumListenOnAllIPs)
	for _, container := range pod.At("spec", "containers").Items() {
		for i := range levers {
			entry := document.EnvEntry(container, levers[i].Variable)
			value := entry.Get("value")
			switch before, on := strings.CutSuffix(value.Text(), levers[i].Separator+levers[i].On); {
			case how == verdict.ListenSet && value.Text() == levers[i].On:
				editor.Remove(entry)
			case how == verdict.ListenFlipped && on:
				editor.Replace(value, document.NewString(levers[i].Off))
			case how == verdict.ListenAppended && on:
				editor.Replace(value, document.NewString(before))
			}
		}
	}
}
