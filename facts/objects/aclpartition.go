package objects

import (
	"context"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/internal/rules/featurefacts"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
)

// checkPartitions sets the facts about ACLs on partitions, on the first operation of each grant.
func checkPartitions(ctx context.Context, all []*acl, state surroundings.Surroundings) {
	type grant struct {
		at   script.Place
		name string
	}
	var (
		granted, mistaken map[grant]bool
		supports          map[featurefacts.Target]featurefacts.Support
		others            []*acl
	)
	for _, a := range all {
		b, ok := a.onPartition()
		if !ok {
			continue
		}
		if granted == nil {
			granted, mistaken, supports = map[grant]bool{}, map[grant]bool{}, map[featurefacts.Target]featurefacts.Support{}
		}
		key, target := grant{a.entry.Place(), a.name}, a.target()
		if _, grants := b.PartitionGrant(); !grants {
			others = append(others, a)
			continue
		}
		support, asked := supports[target]
		if !asked {
			support = featurefacts.SupportAt(ctx, state, target)
			supports[target] = support
		}
		if !granted[key] && (!asked || support.State != string(mesh.Unknown)) {
			a.partitions = featurefacts.Partitions{Granted: []string{a.name}, Support: support}
		}
		granted[key] = true
	}
	for _, a := range others {
		b, _ := a.onPartition()
		if key := (grant{a.entry.Place(), a.name}); !mistaken[key] {
			a.partitions.Mistake = featurefacts.Mistake(b, granted[key])
			mistaken[key] = a.partitions.Mistake != ""
		}
	}
}

// onPartition returns the ACL if its topic name is meant for a partition. A principal that is only known
// at runtime does not matter for that.
func (a *acl) onPartition() (b access.Binding, ok bool) {
	if a.resource != "topic" || !strings.Contains(a.name, access.PartitionSeparator) || a.pattern == "filter" || strings.ContainsAny(a.name+a.host, "$`") {
		return b, false
	}
	operation, err := access.OperationNamed(a.operation)
	return access.Binding{
		Pattern:   access.Pattern{Resource: access.Topic, Name: a.name, Prefixed: a.pattern == "prefixed"},
		Principal: a.principal, Host: a.host, Operation: operation, Deny: a.permission == "deny",
	}, err == nil
}

func (a *acl) target() featurefacts.Target {
	switch a.origin {
	case "strimzi":
		if name := strimzi.ClusterOf(a.Root); name != "" {
			return featurefacts.Target{Namespace: a.Name.Namespace, Kind: surroundings.StrimziKafka, Name: name}
		}
		return featurefacts.Target{}
	case "command", "jikkou", "crossplane":
		return featurefacts.Target{Namespace: a.clusterNamespace}
	default:
		cluster := koperatorClusterName(a.Home)
		return featurefacts.Target{Namespace: cluster.Namespace, Kind: surroundings.KoperatorCluster, Name: cluster.Name}
	}
}
