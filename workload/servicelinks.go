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

// LinksHarm says what service-link variables do to the process: what they do to its
// image, unless the image does not read its environment, or the pod itself sets the
// variable that does the harm or takes it away, which counts more than a Service.
func (p *Process) LinksHarm() catalogue.ServiceLinks {
	if p.Reading != Read {
		return catalogue.LinksIgnored
	}
	if _, decided := p.environment.Get(p.Distribution.LinkVariable); decided || !p.linkCounts() {
		return catalogue.LinksIgnored
	}
	return p.Distribution.ServiceLinks
}

// linkCounts reports whether what LinkVariable becomes is a property that the server knows,
// or the first variable, which drops the configuration of the image.
func (p *Process) linkCounts() bool {
	until := p.Distribution.LinksUntil
	version := p.VersionNumber()
	return until == "" || version != 0 && version < catalogue.VersionNumber(until+".0") ||
		p.Distribution.Environment.AllOrNothing && !p.underlain && !p.hasVariables()
}

// linkName is a variable that the kubelet makes of a Service. NAME_PORT is not among them:
// scripts have variables of their own that are called so.
var linkName = regexp.MustCompile(`\b[A-Z][A-Z0-9_]*_(?:SERVICE_HOST|SERVICE_PORT(?:_[A-Z0-9_]+)?|PORT_[0-9]+_(?:TCP|UDP|SCTP)(?:_(?:PROTO|PORT|ADDR))?)\b`)

// LinkInUse returns a variable that a container of the pod reads, and that only the service
// links can give it: in a value, a command, a probe, or a file of a ConfigMap that it mounts.
// The name is empty when none is to be seen.
func (w *Workload) LinkInUse(ctx context.Context, around surroundings.Surroundings) (name string, near script.Place) {
	see := script.NewSight(ctx, w.Object.Namespace, around)
	defer see.Close()
	for _, container := range slices.Concat(w.Pod.At("spec", "initContainers").Items(), w.Pod.At("spec", "containers").Items()) {
		reads := &linkReader{pod: w.Pod, container: container, see: see}
		if name, node := reads.within(container); name != "" {
			return name, script.At(node)
		}
		if name, near := reads.mounted(); name != "" {
			return name, near
		}
	}
	return "", script.Place{}
}

// linkReader finds the variables of Services that a container does not set itself.
type linkReader struct {
	pod, container *document.Node
	see            *script.Resolver
	// environment is read once something looks like one.
	environment *script.Environment
}

// in returns the first one that a text names.
func (r *linkReader) in(text string) string {
	if !strings.Contains(text, "_SERVICE_") && !strings.Contains(text, "_PORT_") {
		return ""
	}
	for _, name := range linkName.FindAllString(text, -1) {
		if r.environment == nil {
			r.environment = script.ReadEnvironment(r.pod, r.container, r.see)
		}
		// The API server's Service is announced without links, too.
		if _, set := r.environment.Get(name); !set && !strings.HasPrefix(name, "KUBERNETES_") {
			return name
		}
	}
	return ""
}

// within looks through all texts of a node.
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

// mounted looks through the texts of the ConfigMaps that the container mounts.
func (r *linkReader) mounted() (string, script.Place) {
	for _, mount := range r.container.Get("volumeMounts").Items() {
		volume := script.VolumeOf(r.pod, mount)
		for _, source := range append([]*document.Node{volume}, volume.At("projected", "sources").Items()...) {
			texts := r.see.ConfigMap(source.At("configMap", "name").Text()).Texts
			for _, key := range slices.Sorted(maps.Keys(texts)) {
				if name := r.in(texts[key].Value); name != "" {
					return name, script.Place{Node: mount, Text: texts[key], Offset: strings.Index(texts[key].Value, name)}
				}
			}
		}
	}
	return "", script.Place{}
}
