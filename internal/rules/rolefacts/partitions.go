package rolefacts

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/rules/featurefacts"
	"github.com/sluice-dev/sluice/mesh"
)

// partitionSupport returns a function that looks at the brokers on its first call. It reports an unknown
// result only then, because that is about the input and not about a rule.
func partitionSupport(ctx context.Context, features *featurefacts.Checker, in facts.Home, namespace string) func() featurefacts.Support {
	var support featurefacts.Support
	return func() featurefacts.Support {
		switch {
		case in.Name.Kind == kafkaroles.ClusterRoleKind.Name, support.State == string(mesh.Unknown):
			return featurefacts.Support{}
		case support.State == "":
			support = features.SupportForRole(ctx, namespace)
		}
		return support
	}
}

func (r *rule) findPartitions(acls []access.Binding, support func() featurefacts.Support) {
	var granted []string
	for _, b := range acls {
		if _, ok := b.PartitionGrant(); ok {
			granted = append(granted, b.Name)
		}
	}
	if granted != nil {
		slices.Sort(granted)
		r.partitions = featurefacts.Partitions{Granted: slices.Compact(granted), Support: support()}
	}
}

// findMistake is for the annotation. Package kafkaroles reports the same mistakes in a rule.
func (r *rule) findMistake(acls []access.Binding) {
	for _, b := range acls {
		_, besideGrant := slices.BinarySearch(r.partitions.Granted, b.Name)
		if r.partitions.Mistake = featurefacts.Mistake(b, besideGrant); r.partitions.Mistake != "" {
			return
		}
	}
}
