package strimzi

import (
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/operated"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// Adopt implements operated.Model.
func (m *Model) Adopt(in surroundings.Object, pod *document.Node, namespace string) *operated.Group {
	labels := pod.At("metadata", "labels")
	if namespace != m.Object.Namespace || ClusterOf(pod) != m.Object.Name {
		return nil
	}
	at := slices.IndexFunc(components, func(row componentRow) bool {
		return row.resource == surroundings.KindOf(m.Resource.Root) && labels.Get(NameLabel).Text() == m.name(row.component)
	})
	if at < 0 || labels.Get(kindLabel).Text() != m.Object.Kind {
		return nil
	}
	row := components[at]
	g := &operated.Group{Component: row.component, Workload: m.workload(row.workload, m.name(row.component)), Pod: pod, Source: in}
	if g.Component == operated.Node {
		// Nodes from before the role labels are brokers.
		g.Pool, g.Broker, g.Controller = labels.Get(poolLabel).Text(), labels.Get(brokerLabel).Text() != "false", labels.Get(controllerLabel).Text() == "true"
		name := workload.Identify(pod).Name
		if cut := strings.LastIndexByte(name, '-'); cut > 0 && workload.IsPodOf(name, name[:cut]) {
			g.Workload.Name = name[:cut]
		}
	}
	if predicted := m.group(g.Workload.Name); predicted != nil {
		g.IDs = predicted.IDs
	}
	if name := workload.Identify(pod).Name; row.workload == podSet && !m.HasPod(g, name) {
		g.IDs = nil // the prediction is wrong
	}
	return g
}

func (m *Model) group(name string) *operated.Group {
	if at := slices.IndexFunc(m.Groups, func(g *operated.Group) bool { return !g.Assumed && g.Workload.Name == name }); at >= 0 {
		return m.Groups[at]
	}
	return nil
}

// WithRunning implements operated.Model.
func (m *Model) WithRunning(adopted []*operated.Group, all bool) operated.Model {
	running := *m
	running.Groups = nil
	for _, g := range m.Groups {
		broker, controller := g.Broker, g.Controller
		covered := all && len(adopted) > 0
		for _, pod := range adopted {
			broker, controller = broker && !pod.Broker, controller && !pod.Controller
			covered = covered || g.Workload == pod.Workload && !g.Assumed
		}
		if !covered && (!g.Assumed || broker || controller) {
			running.Groups = append(running.Groups, g)
		}
	}
	for _, g := range adopted {
		if running.group(g.Workload.Name) == nil {
			running.Groups = append(running.Groups, g)
		}
	}
	return &running
}
