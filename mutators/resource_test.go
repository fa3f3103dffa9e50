package mutators

import (
	"fmt"
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

func mutateResource(t *testing.T, text string, s settings.Settings) (root *document.Node, changes []Change, skips []Skip) {
	t.Helper()
	for doc, err := range document.Read(document.NewFile("r.yaml", []byte(text))) {
		if err != nil {
			t.Fatal(err)
		}
		root = doc.Root
	}
	editor := document.NewEditor(root)
	changes, skips = Resource(t.Context(), operators.ReadResource(root), root, editor, &s, surroundings.None{}, "", "")
	if shadows := len(editor.Operations()) == 0; len(changes) > 0 && shadows != changes[0].Shadow {
		t.Errorf("shadow is %v, with %d operations", changes[0].Shadow, len(editor.Operations()))
	}
	return root, changes, skips
}

const pravegaResource = "{apiVersion: zookeeper.pravega.io/v1beta1, kind: ZookeeperCluster, metadata: {name: z}, spec: "

func TestResourceHonorsModes(t *testing.T) {
	shadow, off := settings.Default(), settings.Default()
	shadow.Mode, off.Mode = settings.Shadow, settings.Off
	root, changes, _ := mutateResource(t, pravegaResource+"{}}", shadow)
	if len(changes) != 2 || len(root.Get("spec").Entries()) != 0 {
		t.Errorf("in shadow mode: %v, %s", changes, root.AppendJSON(nil))
	}
	root, changes, skips := mutateResource(t, pravegaResource+"{}}", off)
	if len(changes) != 0 || len(root.Get("spec").Entries()) != 0 || len(skips) == 0 || skips[0].Reason != verdict.ModeOff {
		t.Errorf("when off: %v, %v, %s", changes, skips, root.AppendJSON(nil))
	}
	root, changes, _ = mutateResource(t, pravegaResource+"{pod: {annotations: {sluice.dev/mode: shadow}}}}", settings.Default())
	if len(changes) != 2 || root.At("spec", "config") != nil {
		t.Errorf("with the pod annotation: %v, %s", changes, root.AppendJSON(nil))
	}
}

func TestResourceExposeUsesTheGeneralMode(t *testing.T) {
	const kafka = "{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: k}, spec: {kafka: {listeners: [], template: {pod: {metadata: {annotations: " +
		"{sluice.dev/expose: kafka.example.com, sluice.dev/mode: %s}}}}}}}"
	for mode, want := range map[string]int{"enforce": 1, "shadow": 0, `"off"`: 0} {
		root, _, skips := mutateResource(t, fmt.Sprintf(kafka, mode), settings.Default())
		if got := len(root.At("spec", "kafka", "listeners").Items()); got != want {
			t.Errorf("%s: %d listeners, want %d: %v", mode, got, want, skips)
		}
	}
}

func TestMalformedResourcesAreNotChanged(t *testing.T) {
	root, changes, skips := mutateResource(t, pravegaResource+`{config: {quorumListenOnAllIPs: true}, pod: {annotations: {proxy.istio.io/config: "{"}}}}`, settings.Default())
	if len(changes) != 0 || len(skips) == 0 || root.At("spec", "pod", "annotations", "proxy.istio.io/config").Text() != "{" {
		t.Errorf("%v %v", changes, skips)
	}
	malformed := 0
	for _, skip := range skips {
		if skip.Reason == verdict.HoldMalformed {
			malformed++
			if at := skip.Near.Node; at == nil || at.Key != "proxy.istio.io/config" {
				t.Errorf("the skip points at %v", at)
			}
		}
	}
	if malformed != 1 {
		t.Errorf("the skips are %v", skips)
	}
}

func TestMalformedResourcesDoNotPanic(t *testing.T) {
	for _, spec := range []string{
		"{pod: x}", "{pod: null}", "{pod: [a]}", "{pod: {annotations: [a], labels: x}}", "{config: null}", "{config: [x]}",
		"{config: {quorumListenOnAllIPs: {a: b}}}", "{pod: {annotations: {proxy.istio.io/config: {a: b}}}}",
	} {
		root, _, _ := mutateResource(t, pravegaResource+spec+"}", settings.Default())
		if _, changes, _ := mutateResource(t, string(root.AppendJSON(nil)), settings.Default()); len(changes) != 0 {
			t.Errorf("%s: a second run changes %v", spec, changes)
		}
	}
}
