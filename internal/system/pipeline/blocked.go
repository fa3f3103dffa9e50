package pipeline

import (
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/verdict"
)

// BlockedConnections maps clients to their connections that are certain to fail or that rely on
// protocol detection. Connections with the same cause in a manifest are merged under the first
// client.
type BlockedConnections map[verdict.Object][]*objects.Connection

// of returns the blocked connections of the object under review, as rule inputs.
func (e BlockedConnections) of(root *document.Node, name verdict.Object) (all []facts.Instance) {
	for _, one := range e[name] {
		own := *one
		own.Root = root
		all = append(all, &own)
	}
	return all
}
