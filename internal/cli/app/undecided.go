package app

import (
	"context"
	"fmt"
	"iter"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/findings/unread"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/internal/system/graph"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// checkedMembers returns the members of a network that the checked objects define.
func checkedMembers(network *graph.Network, checked []pipeline.Request) []*graph.Member {
	isChecked := map[*document.Document]bool{}
	for i := range checked {
		isChecked[checked[i].Document] = true
	}
	return slices.DeleteFunc(slices.Clone(network.Members), func(member *graph.Member) bool { return !isChecked[member.In.Document] })
}

// noteMissingConfig lists the ConfigMaps and Secrets that may hold the config of a server, and are not in the input.
func (r *Review) noteMissingConfig(ctx context.Context, member *graph.Member) {
	absent := func(kind surroundings.Kind, name *document.Node) bool {
		return !r.Described(kind, member.Object.Namespace, name.Text())
	}
	// Recognizing the processes again is only worth it if something is absent.
	suspect := false
	for _, container := range member.Pod.At("spec", "containers").Items() {
		for kind, name := range configSources(member.Pod, container, true) {
			suspect = suspect || absent(kind, name)
		}
	}
	if !suspect {
		return
	}
	client := r.Pipeline.Client(ctx, pipeline.Request{Root: member.In.Root, Document: member.In.Document, Namespace: member.Object.Namespace})
	if client == nil {
		return
	}
	for _, process := range slices.DeleteFunc(slices.Clone(client.Processes), func(p *workload.Process) bool { return !p.Role.Serves() }) {
		for kind, name := range configSources(client.Pod, process.Container, !process.Complete()) {
			if absent(kind, name) {
				message := fmt.Sprintf("%s takes config from %s %s, which is not in the input", member.Object, kind.Name, name.Text())
				r.app.Unread().Add(r.environment, unread.At(member.In.Document.Position(name), message, "pass it, or add it with --context-file", unread.Scope{Undecided: true}))
			}
		}
	}
}

// configSources yields the names of the objects in a container's envFrom, and with volumes, in those of its pod.
func configSources(pod, container *document.Node, volumes bool) iter.Seq2[surroundings.Kind, *document.Node] {
	return func(yield func(surroundings.Kind, *document.Node) bool) {
		var configMaps, secrets []*document.Node
		for _, source := range container.Get("envFrom").Items() {
			configMaps, secrets = append(configMaps, source.At("configMapRef", "name")), append(secrets, source.At("secretRef", "name"))
		}
		for _, volume := range pod.At("spec", "volumes").Items() {
			if volumes {
				configMaps, secrets = append(configMaps, volume.At("configMap", "name")), append(secrets, volume.At("secret", "secretName"))
			}
		}
		for i := range configMaps {
			if configMaps[i] != nil && !yield(surroundings.ConfigMapKind, configMaps[i]) || secrets[i] != nil && !yield(surroundings.Secret, secrets[i]) {
				return
			}
		}
	}
}

// noteUnknown lists a member's first connection to Kafka or ZooKeeper whose answer is unknown.
func (r *Review) noteUnknown(ctx context.Context, network *graph.Network, member *graph.Member) {
	connections, _ := network.Connections(ctx, member) // the review reports the error
	at := slices.IndexFunc(connections, func(c *graph.Connection) bool {
		return c.Answer == mesh.Unknown && c.Protocol != links.OtherProtocol
	})
	if at >= 0 {
		message := fmt.Sprintf("it is unknown whether %s can connect to %s: %s", member.Named(), connections[at].To, connections[at].Because)
		r.app.Unread().Add(r.environment, unread.At(member.In.Document.Position(member.In.Root), message, "sluice can-connect shows the steps", unread.Scope{Undecided: true}))
	}
}

// noteUnmodeled lists the resources of operators for which only some checks exist.
func (r *Review) noteUnmodeled(doc *document.Document) {
	for root := range workload.Objects(doc.Root) {
		if what := operator.Unchecked(root); what != "" {
			message := fmt.Sprintf("for %s, only the settings in the resource were checked, not %s", workload.Identify(root), what)
			r.app.Unread().Add(r.environment, unread.At(doc.Position(root), message, "run sluice audit, which checks the running pods", unread.Scope{Undecided: true}))
		}
	}
}
