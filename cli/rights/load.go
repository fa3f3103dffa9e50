package rights

import (
	"context"
	"errors"
)

// load reads the ACLs from --acls and --bootstrap, or else from the Kubernetes cluster. wanted
// lists the workloads to load from that cluster as well.
func (r *aclOptions) load(ctx context.Context, wanted ...objectRef) (*aclSet, error) {
	switch fromFiles := len(r.acls) > 0 || r.brokers.given(); {
	case !fromFiles && r.queriesCluster:
		return r.loadFromCluster(ctx, wanted...)
	case !fromFiles:
		return nil, errors.New("specify the source of the ACLs with --acls or --bootstrap")
	}
	all, err := r.read(ctx, r.acls, r.brokers.given())
	if err != nil {
		return nil, err
	}
	return all, all.undecided
}
