package pipeline

import (
	"context"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/findings/unread"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// MissingConfig lists the ConfigMaps and Secrets that may hold the config of a server under review, and that are
// not described.
func (n *Network) MissingConfig(described ObjectLookup) (all []unread.Item) {
	for _, member := range n.Members {
		if !member.underReview || member.server == nil || member.client == nil || member.In.Document == nil {
			continue
		}
		for _, process := range member.client.Processes {
			for kind, name := range configSources(member.Pod, process) {
				if !described(kind, member.Object.Namespace, name.Text()) {
					message := fmt.Sprintf("%s takes config from %s %s, which is not in the input", member.Object, kind.Name, name.Text())
					all = append(all, unread.At(member.In.Document.Position(name), message, "pass it, or add it with --context-file", unread.Scope{Undecided: true}))
				}
			}
		}
	}
	return all
}

// configSources yields the names of the objects that a server process may take properties from.
func configSources(pod *document.Node, process *workload.Process) func(func(surroundings.Kind, *document.Node) bool) {
	return func(yield func(surroundings.Kind, *document.Node) bool) {
		if !process.Role.Serves() {
			return
		}
		var configMaps, secrets []*document.Node
		for _, source := range process.Container.Get("envFrom").Items() {
			configMaps, secrets = append(configMaps, source.At("configMapRef", "name")), append(secrets, source.At("secretRef", "name"))
		}
		for _, volume := range pod.At("spec", "volumes").Items() {
			if !process.Complete() {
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

// Undecided lists the connections to Kafka and ZooKeeper whose answer is unknown, one for each workload under
// review.
func (n *Network) Undecided(ctx context.Context) (all []unread.Item) {
	for _, member := range n.Members {
		if !member.underReview || member.In.Document == nil {
			continue
		}
		connections, _ := n.Connections(ctx, member) // the review reports the error
		if at := slices.IndexFunc(connections, func(c *Connection) bool { return c.Answer == mesh.Unknown && c.Protocol != links.OtherProtocol }); at >= 0 {
			message := fmt.Sprintf("it is unknown whether %s can connect to %s: %s", member.Named(), connections[at].To, connections[at].Because)
			all = append(all, unread.At(member.In.Document.Position(member.In.Root), message, "sluice can-connect shows the steps", unread.Scope{Undecided: true}))
		}
	}
	return all
}
