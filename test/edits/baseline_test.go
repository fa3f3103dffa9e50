package edits

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/sluice-dev/sluice/internal/findings/baseline"
	"github.com/sluice-dev/sluice/verdict"
)

// Each rule has an edit, so this covers future rules too.
func TestKnownFindingsSurviveReorderingAndNewAPIVersions(t *testing.T) {
	for _, e := range edits {
		t.Run(e.rule+" "+e.deployment, func(t *testing.T) {
			manifest, err := os.ReadFile(filepath.Join("deployments", e.deployment+".yaml"))
			if err != nil {
				t.Fatal(err)
			}
			edited, _ := e.apply(t, string(manifest))
			before, after := check(t, []byte(edited), e.flags()...), check(t, rearrange(t, edited, e.rule), e.flags()...)
			if len(after) == 0 {
				t.Fatal("the rearranged manifest has no findings")
			}
			for _, finding := range unknown(t, before, after) {
				t.Errorf("new: %s, about %s; before: %+v", finding.Message, finding.About, before)
			}
			for i, a := range before {
				for _, b := range before[:i] {
					if a.Message != b.Message && len(unknown(t, []verdict.Finding{a}, []verdict.Finding{b})) == 0 {
						t.Errorf("%q hides %q: both are about %s", a.Message, b.Message, a.About)
					}
				}
			}
		})
	}
}

// unknown returns the findings that a baseline of earlier ones does not cover.
func unknown(t *testing.T, earlier, findings []verdict.Finding) (fresh []verdict.Finding) {
	t.Helper()
	report, err := json.Marshal(map[string]any{"findings": earlier})
	if err != nil {
		t.Fatal(err)
	}
	known, err := baseline.Parse(report)
	if err != nil {
		t.Fatal(err)
	}
	pass := known.NewPass()
	for i := range findings {
		if !pass.Match([]*verdict.Finding{&findings[i]})[0].Known {
			fresh = append(fresh, findings[i])
		}
	}
	return fresh
}

var otherVersions = strings.NewReplacer("kafka.strimzi.io/v1beta2\n", "kafka.strimzi.io/v1\n", "security.istio.io/v1\n", "security.istio.io/v1beta1\n",
	"networking.istio.io/v1\n", "networking.istio.io/v1beta1\n")

// rearrange reverses the documents and each list whose order has no meaning, and changes API versions.
func rearrange(t *testing.T, manifest, rule string) []byte {
	t.Helper()
	var documents [][]byte
	for decoder := yaml.NewDecoder(strings.NewReader(manifest)); ; {
		var root yaml.Node
		if err := decoder.Decode(&root); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			t.Fatal(err)
		}
		reverse(&root, "")
		text, err := yaml.Marshal(&root)
		if err != nil {
			t.Fatal(err)
		}
		// The API version of a Kafka resource is evidence of Strimzi's version.
		if !bytes.Contains(text, []byte("\nkind: Kafka\n")) {
			text = []byte(otherVersions.Replace(string(text)))
		}
		documents = append(documents, text)
	}
	if rule != "mesh/one-route-for-all-brokers" { // the first VirtualService counts as the oldest
		slices.Reverse(documents)
	}
	return bytes.Join(documents, []byte("---\n"))
}

func reverse(node *yaml.Node, key string) {
	for i, child := range node.Content {
		if node.Kind == yaml.MappingNode && i%2 == 1 {
			reverse(child, node.Content[i-1].Value)
		} else {
			reverse(child, "")
		}
	}
	if node.Kind != yaml.SequenceNode || slices.Contains([]string{"command", "args", "initContainers"}, key) {
		return
	}
	// The order of containers decides whether they wait for the proxy.
	if key == "containers" && len(node.Content) > 0 && slices.ContainsFunc(node.Content[0].Content, func(n *yaml.Node) bool { return n.Value == "istio-proxy" }) {
		slices.Reverse(node.Content[1:])
		return
	}
	// A variable can only refer to earlier ones, so those with a reference stay at the end.
	refers := func(entry *yaml.Node) bool {
		return key == "env" && slices.ContainsFunc(entry.Content, func(n *yaml.Node) bool { return strings.Contains(n.Value, "$(") })
	}
	free := slices.DeleteFunc(slices.Clone(node.Content), refers)
	slices.Reverse(free)
	node.Content = slices.Concat(free, slices.DeleteFunc(node.Content, func(entry *yaml.Node) bool { return !refers(entry) }))
}
