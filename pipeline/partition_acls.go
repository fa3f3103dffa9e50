package pipeline

import (
	"context"

	"github.com/sluice-dev/sluice/internal/features"
	"github.com/sluice-dev/sluice/mesh"
)

// PartitionACLs reports whether the brokers that an object runs or describes have partition ACLs on,
// and otherwise why not. Like Doors, it looks at pods after admission unless SkipMutators is set.
func (p *Pipeline) PartitionACLs(ctx context.Context, request Request) (answer mesh.Answer, why string) {
	broker, ok := features.OfResource(request.Root)
	if !ok {
		w, _, err := p.admitted(ctx, request)
		if err != nil || !runsBroker(w) {
			return mesh.Unknown, "its broker config cannot be read"
		}
		broker = features.OfProcess(brokerOf(w))
	}
	return broker.HasPartitionACLs()
}
