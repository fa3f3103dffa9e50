package pods

import (
	"context"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/model/drift"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/surroundings"
)

// resourceFacts are the process facts that can be derived from an operator's resource. Rules that
// use only these facts also check the resource. Anything that the operator adds is checked on the
// pods.
var resourceFacts = []string{
	"subject", "container", "in_mesh", facts.MeshModeFact,
	"authorizer", "allow_everyone", "super_users", "super_users_anonymous", "anonymous_removable", "anonymous_remedy", "super_user_malformed",
	"super_users_joined", "super_user_default_account", "super_user_gateway", "waypoint",
	"pod_compared", "overwritten_probe", "overwritten_scrape",
	"grace", "grace_seconds", "pre_stop_seconds",
	"privileged", "runs_as_root", "capability", "privilege_escalation", "image_tag", "image_moves",
	"jmx", "debugger", "debugger_open", "heap_mib", "heap_is_share", "heap_fits", "memory_limit_mib", "memory_unbounded",
	"allows_broken_tls", "broken_tls_version", "allows_broken_cipher", "broken_cipher",
	"address_limit", "address_limit_exceeded", "gives_up_early", "patience_property", "patience_ms",
	"voters", "even_voters", "data_is_temporary", "temporary_data", "snapshots_purged",
	"copies", "copied", "copies_new_topics", "copy_count", "copies_in_sync", "copies_to_keep", "brokers", "without_rack", "racked_beside",
	"four_letter_words", "skips_acls", "operator_skips_acls", "super_digest", "lacks_way_outside",
}

// ObserveResource returns the processes that an operator's resource describes, and their
// credentials. It returns nil for other objects. missing lists the missing companion objects.
func ObserveResource(ctx context.Context, root *document.Node, namespace string, state surroundings.Surroundings, missing ...facts.Companion) (all []facts.Instance) {
	resource := operators.ReadResource(root)
	if resource == nil {
		return nil
	}
	for i := range resource.Parts {
		described := resource.Describe(ctx, &resource.Parts[i], namespace, state)
		if described == nil {
			continue
		}
		p := &pod{Workload: described.Workload, described: described, membership: described.InMesh(ctx, state), companions: missing}
		for _, predicted := range drift.OfResource(ctx, root, resource.Parts[i].Node, state) {
			p.conflicts = append(p.conflicts, predicted.Conflict)
		}
		p.poolWithRack = poolWithRack(ctx, root, described.Object.Namespace, state)
		p.waypointOf = func(principal string) string { return mesh.WaypointOfPrincipal(ctx, state, principal) }
		p.limitRanges, _ = state.Objects(ctx, surroundings.LimitRange, described.Object.Namespace)
		p.processes = []*process{{pod: p, Process: described.Processes[0]}}
		all = append(all, p.credentials([]facts.Instance{p.processes[0]})...)
	}
	return all
}

// InResource maps a place in a derived pod to the corresponding place in the operator's resource.
func (p *pod) InResource(at facts.Place) facts.Place {
	if p.described == nil {
		return at
	}
	if at.Written.Node != nil {
		at.Written.Node = p.described.Written(at.Written.Node)
	}
	at.Node = p.described.Written(at.Node)
	return at
}

// IsDescribed reports whether the process is derived from an operator's resource.
func (p *process) IsDescribed() bool { return p.described != nil }
