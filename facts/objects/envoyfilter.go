package objects

import (
	"context"
	"regexp"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/surroundings"
)

// envoyPatchTable holds the facts about an EnvoyFilter patch.
var envoyPatchTable = []facts.Row{
	facts.Text("subject", []string{string(facts.EnvoyPatch)},
		"the subject name (constant)",
		func(*envoyPatch) any { return string(facts.EnvoyPatch) }, (*envoyPatch).root),
	facts.Text("filter", nil,
		"the name of the filter that the patch adds, such as envoy.filters.network.kafka_broker",
		func(p *envoyPatch) any { return filterOf(p.patch) }, (*envoyPatch).filterPlace),
	facts.Boolean("filter_is_built_in",
		"whether Istio's Envoy build includes that filter",
		func(p *envoyPatch) any { return !notBuiltIn[filterOf(p.patch)] }, (*envoyPatch).filterPlace),
}

// notBuiltIn lists Envoy's Kafka filters. They are contrib extensions, of which Istio's proxy
// includes only a few (bazel/extension_config in istio/proxy).
var notBuiltIn = map[string]bool{
	"envoy.filters.network.kafka_broker": true,
	"envoy.filters.network.kafka_mesh":   true,
}

// envoyPatch is one patch in an EnvoyFilter.
type envoyPatch struct {
	facts.Home
	patch *document.Node
}

func envoyPatches(_ context.Context, in facts.Home, _ surroundings.Surroundings) []facts.Instance {
	var all []facts.Instance
	for _, patch := range in.Root.At("spec", "configPatches").Items() {
		if name := filterOf(patch); strings.Contains(name, "kafka") || strings.Contains(name, "zookeeper") {
			all = append(all, &envoyPatch{in, patch})
		}
	}
	return all
}

// extensionForm extracts a filter's name from its config type. Since Envoy 1.22, the type selects
// the filter and the name is arbitrary.
var extensionForm = regexp.MustCompile(`/envoy\.extensions\.(filters\.network\.[a-z_]+)\.v\d+\.`)

// filterOf returns the name of the filter that a patch adds.
func filterOf(patch *document.Node) string {
	value := patch.At("patch", "value")
	if found := extensionForm.FindStringSubmatch(value.At("typed_config", "@type").Text()); found != nil {
		return "envoy." + found[1]
	}
	return value.Get("name").Text()
}

func (p *envoyPatch) Named() facts.Subject { return facts.EnvoyPatch }
func (p *envoyPatch) Called() string       { return "a patch in " + p.Name.String() }
func (p *envoyPatch) Within() facts.Home   { return p.Home }

func (p *envoyPatch) root() facts.Place { return facts.At(p.patch) }
func (p *envoyPatch) filterPlace() facts.Place {
	if named := p.patch.At("patch", "value", "typed_config", "@type"); named != nil {
		return facts.At(named)
	}
	return facts.Nearest(p.patch, "patch", "value", "name")
}
