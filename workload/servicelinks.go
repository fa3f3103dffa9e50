package workload

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
)

// LinksHarm returns the effect of service link variables on the process. They have none if the
// image does not read its environment, or if the pod sets or unsets the affected variable itself,
// which takes precedence.
func (p *Process) LinksHarm() catalogue.ServiceLinks {
	if p.Reading != Read {
		return catalogue.LinksIgnored
	}
	if _, decided := p.environment.Get(p.Distribution.LinkVariable); decided || !p.linkHasEffect() {
		return catalogue.LinksIgnored
	}
	return p.Distribution.ServiceLinks
}

// linkHasEffect reports whether LinkVariable becomes a property that the server knows, or is the
// only variable and so discards the image's default config.
func (p *Process) linkHasEffect() bool {
	until := p.Distribution.LinksUntil
	version := p.VersionNumber()
	return until == "" || version != 0 && version < catalogue.VersionNumber(until+".0") ||
		p.Distribution.Environment.AllOrNothing && !p.underlain && !p.hasVariables()
}

// linkName matches service link variables. It excludes NAME_PORT, because scripts often define
// variables with such names.
var linkName = regexp.MustCompile(`\b[A-Z][A-Z0-9_]*_(?:SERVICE_HOST|SERVICE_PORT(?:_[A-Z0-9_]+)?|PORT_[0-9]+_(?:TCP|UDP|SCTP)(?:_(?:PROTO|PORT|ADDR))?)\b`)

// LinkInUse returns a service link variable that a container refers to in a value, command, probe
// or mounted ConfigMap, and does not set itself. name is empty if there is none.
func (w *Workload) LinkInUse(ctx context.Context, state surroundings.Surroundings) (name string, near script.Place) {
	resolver := script.NewSight(ctx, w.Object.Namespace, state)
	defer resolver.Close()
	for _, container := range slices.Concat(w.Pod.At("spec", "initContainers").Items(), w.Pod.At("spec", "containers").Items()) {
		reads := &linkReader{pod: w.Pod, container: container, resolver: resolver}
		if name, node := reads.within(container); name != "" {
			return name, script.At(node)
		}
		if name, near := reads.mounted(); name != "" {
			return name, near
		}
	}
	return "", script.Place{}
}

// linkReader finds references to service link variables that a container does not set itself.
type linkReader struct {
	pod, container *document.Node
	resolver       *script.Resolver
	// environment is loaded on the first candidate.
	environment *script.Environment
}

// in returns the first such variable in a text.
func (r *linkReader) in(text string) string {
	if !strings.Contains(text, "_SERVICE_") && !strings.Contains(text, "_PORT_") {
		return ""
	}
	for _, name := range linkName.FindAllString(text, -1) {
		if r.environment == nil {
			r.environment = script.ReadEnvironment(r.pod, r.container, r.resolver)
		}
		// The variables of the kubernetes Service are set even without service links.
		if _, set := r.environment.Get(name); !set && !strings.HasPrefix(name, "KUBERNETES_") {
			return name
		}
	}
	return ""
}

// within searches all strings under a node.
func (r *linkReader) within(node *document.Node) (string, *document.Node) {
	if node.Kind == document.String {
		return r.in(node.Value), node
	}
	for _, child := range node.Children {
		if name, found := r.within(child); name != "" {
			return name, found
		}
	}
	return "", nil
}

// mounted searches the ConfigMaps that the container mounts.
func (r *linkReader) mounted() (string, script.Place) {
	for _, mount := range r.container.Get("volumeMounts").Items() {
		volume := script.VolumeOf(r.pod, mount)
		for _, source := range append([]*document.Node{volume}, volume.At("projected", "sources").Items()...) {
			texts := r.resolver.ConfigMap(source.At("configMap", "name").Text()).Texts
			for _, key := range slices.Sorted(maps.Keys(texts)) {
				if name := r.in(texts[key].Value); name != "" {
					return name, script.Place{Node: mount, Text: texts[key], Offset: strings.Index(texts[key].Value, name)}
				}
			}
		}
	}
	return "", script.Place{}
}
