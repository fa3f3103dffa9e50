package rights

import (
	"context"
	"errors"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/meshid/features"
	"github.com/sluice-dev/sluice/internal/ops/live"
	"github.com/sluice-dev/sluice/internal/system/inventory"
)

// brokerSupport corrects the support that manifests or pods show with a broker's own answer. A broker
// reveals whether it sets the property, but not the value.
func (r *aclOptions) brokerSupport(ctx context.Context, s *brokerSession, shown inventory.PartitionSupport) inventory.PartitionSupport {
	if r.PartitionACLs.Known() {
		return r.PartitionACLs
	}
	if r.brokers.live {
		shown = r.brokers.chosen.PartitionACLs()
	}
	switch set, err := s.Set(ctx, identity.PartitionACLsProperty); {
	case err != nil && !shown.Known():
		return inventory.PartitionSupport{Why: err.Error()}
	case err != nil:
		return shown
	case len(set) == 0:
		return inventory.PartitionSupport{Off: true, Why: s.name + " does not set " + identity.PartitionACLsProperty}
	case shown.On, shown.Off && r.brokers.live && setsPartitionACLs(r.brokers.chosen):
		return shown
	default:
		return inventory.PartitionSupport{Why: s.name + " sets " + identity.PartitionACLsProperty + " but hides the value"}
	}
}

// setsPartitionACLs reports whether a pod's config explains why a running broker has the property.
func setsPartitionACLs(cluster *live.Cluster) bool {
	return slices.ContainsFunc(cluster.Pods, func(broker *live.Broker) bool { return features.OfProcess(broker.Process).PartitionACLs.Set })
}

// partitionACLsFlag adds --partition-acls, which takes precedence over what the brokers show.
func (r *aclOptions) partitionACLsFlag(command *cobra.Command) {
	command.Flags().BoolFunc("partition-acls", "assume the brokers have partition ACLs on, or off with =false", func(text string) error {
		on, err := strconv.ParseBool(text)
		if err != nil {
			return errors.New("expected true or false")
		}
		r.PartitionACLs = inventory.PartitionSupport{On: on, Off: !on, Why: "--partition-acls=false"}
		return nil
	})
}
