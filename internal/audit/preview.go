package audit

import (
	"context"
	"maps"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/network/migration"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
)

// AssumeAmbient returns the cluster as it will be after the namespaces are relabeled for ambient mode
// and their pods have restarted. It changes nothing in the cluster itself.
func (c *Cluster) AssumeAmbient(ctx context.Context, namespaces []string) (*Cluster, error) {
	moved := migration.Ambient(namespaces)
	if err := moved.Validate(ctx, c); err != nil || len(moved) == 0 {
		return c, err
	}
	after := &Cluster{
		Cluster: c.Cluster, Address: c.Address, reader: c.reader, names: c.names, namespaces: maps.Clone(c.namespaces),
		controlPlanes: c.controlPlanes, mutating: c.mutating, validating: c.validating, policy: c.policy, webhook: c.webhook, forbidden: c.forbidden,
		moved: moved, before: c,
	}
	for name, metadata := range c.namespaces {
		after.namespaces[name] = namespaceMetadata{moved.Labels(name, metadata.labels), metadata.annotations}
	}
	return after, nil
}

// state returns the cluster as the rules see it, with the settings and what AssumeAmbient assumes.
func (c *Cluster) state(s settings.Settings) surroundings.Surroundings {
	return surroundings.WithSettings(c.moved.State(c.current()), s.Mesh)
}

// restarted passes each pod to do as AssumeAmbient assumes it.
func (c *Cluster) restarted(ctx context.Context, do func(raw []byte) error) func(raw []byte) error {
	if len(c.moved) == 0 {
		return do
	}
	return func(raw []byte) error {
		root, err := document.ParseJSON(raw)
		if err != nil {
			return err
		}
		return do(c.moved.Restart(ctx, root, "").AppendJSON(nil))
	}
}
