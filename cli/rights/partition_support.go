package rights

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/meshid/features"
	"github.com/sluice-dev/sluice/internal/ops/live"
	"github.com/sluice-dev/sluice/mesh"
)

// partitionSupport is whether the brokers have partition ACLs turned on. The zero value is unknown.
type partitionSupport struct {
	on, off bool
	// why is the reason why they are off, or why that is unknown.
	why string
}

func supportOf(answer mesh.Answer, why string, brokers fmt.Stringer) partitionSupport {
	return partitionSupport{answer == mesh.Yes, answer == mesh.No, fmt.Sprintf("%s: %s", brokers, why)}
}

func (s partitionSupport) known() bool { return s.on || s.off }

// answer returns the support as yes, no or unknown.
func (s partitionSupport) answer() mesh.Answer {
	switch {
	case s.on:
		return mesh.Yes
	case s.off:
		return mesh.No
	default:
		return mesh.Unknown
	}
}

// index returns the ACLs' index. Unknown support counts as on, so callers must qualify what grants
// allow.
func (s partitionSupport) index(acls []access.Binding, config access.Config) *access.Index {
	if s.off {
		return access.New(acls, config)
	}
	return access.New(acls, config).WithPartitionACLs()
}

// doubt explains why partition grants do not count, or may not. It is nil if they do.
func (s partitionSupport) doubt() error {
	switch {
	case s.on:
		return nil
	case s.off:
		return fmt.Errorf("partition grants have no effect, because partition ACLs are off (%s)", s.why)
	default:
		return fmt.Errorf("cannot determine whether the brokers have partition ACLs on (%s); pass --partition-acls or --partition-acls=false",
			cmp.Or(s.why, "the input has no broker config"))
	}
}

// common returns the support that all brokers have. A partition's leader can be any of them.
func common(all []partitionSupport) partitionSupport {
	if len(all) == 0 {
		return partitionSupport{}
	}
	if i := slices.IndexFunc(all, func(s partitionSupport) bool { return !s.known() }); i >= 0 {
		return all[i]
	}
	if i := slices.IndexFunc(all, func(s partitionSupport) bool { return s.off }); i >= 0 && slices.ContainsFunc(all, func(s partitionSupport) bool { return s.on }) {
		return partitionSupport{why: "only some brokers have them; " + all[i].why}
	}
	return all[0]
}

// declaredSupport returns the support of the brokers in manifests or a Kubernetes cluster. An
// operator's resource stands in for pods that do not show it.
func declaredSupport(brokers []*brokerConfig) partitionSupport {
	described := slices.ContainsFunc(brokers, (*brokerConfig).isResource)
	var all []partitionSupport
	for _, one := range brokers {
		if one.partitions.known() || !described || one.isResource() {
			all = append(all, one.partitions)
		}
	}
	return common(all)
}

// runningSupport returns the support that the pods of a Kafka cluster show.
func runningSupport(cluster *live.Cluster) partitionSupport {
	all := make([]partitionSupport, len(cluster.Brokers))
	for i, broker := range cluster.Brokers {
		config := features.OfProcess(broker.Process)
		answer, why := config.HasPartitionACLs()
		all[i] = supportOf(answer, why, broker.Object)
	}
	return common(all)
}

// brokerSupport corrects the support that manifests or pods show with a broker's own answer. A broker
// reveals whether it sets the property, but not the value.
func (r *aclOptions) brokerSupport(ctx context.Context, s *brokerSession, shown partitionSupport) partitionSupport {
	if r.partitionACLs.known() {
		return r.partitionACLs
	}
	if r.brokers.live {
		shown = runningSupport(r.brokers.chosen)
	}
	switch set, err := s.Set(ctx, identity.PartitionACLsProperty); {
	case err != nil && !shown.known():
		return partitionSupport{why: err.Error()}
	case err != nil:
		return shown
	case len(set) == 0:
		return partitionSupport{off: true, why: s.name + " does not set " + identity.PartitionACLsProperty}
	case shown.on, shown.off && r.brokers.live && setsPartitionACLs(r.brokers.chosen):
		return shown
	default:
		return partitionSupport{why: s.name + " sets " + identity.PartitionACLsProperty + " but hides the value"}
	}
}

// setsPartitionACLs reports whether a pod's config explains why a running broker has the property.
func setsPartitionACLs(cluster *live.Cluster) bool {
	return slices.ContainsFunc(cluster.Brokers, func(broker *live.Broker) bool { return features.OfProcess(broker.Process).PartitionACLs.Set })
}

// partitionACLsFlag adds --partition-acls, which takes precedence over what the brokers show.
func (r *aclOptions) partitionACLsFlag(command *cobra.Command) {
	command.Flags().BoolFunc("partition-acls", "assume the brokers have partition ACLs on, or off with =false", func(text string) error {
		on, err := strconv.ParseBool(text)
		if err != nil {
			return errors.New("expected true or false")
		}
		r.partitionACLs = partitionSupport{on, !on, "--partition-acls=false"}
		return nil
	})
}

// setSupport records the support that some brokers show, unless --partition-acls states it.
func (r *aclOptions) setSupport(all *aclSet, brokers []*brokerConfig) {
	if all.partitions = r.partitionACLs; !all.partitions.known() && !r.aclsOnly {
		all.partitions = declaredSupport(brokers)
	}
}

func isPartitionGrant(b access.Binding) bool {
	_, ok := b.PartitionGrant()
	return ok
}

// hasPartitionGrants reports whether the support matters for a set.
func (g *aclSet) hasPartitionGrants() bool { return slices.ContainsFunc(g.bindings, isPartitionGrant) }

// warnOfSupport prints why partition grants do not count, or may not.
func (r *aclOptions) warnOfSupport(support partitionSupport) {
	switch {
	case support.on:
	case support.off:
		r.Warn(support.doubt())
	default:
		r.Warn(fmt.Errorf("the output counts partition grants, but Sluice %w", support.doubt()))
	}
}
