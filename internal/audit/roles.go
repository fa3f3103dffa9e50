package audit

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/acl/teamstatus"
	"github.com/sluice-dev/sluice/internal/kube/fallback"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

const (
	incomplete        verdict.Code = "audit/incomplete"
	bindingNotApplied verdict.Code = "audit/binding-not-applied"
)

// bindingRules depend on other objects, so a RoleBinding that passed them in CI may fail them later.
var bindingRules = []string{"acl/missing-account", "acl/missing-namespace", "acl/overlapping-delegation"}

// checkBindings runs bindingRules on the RoleBindings of Kafka Roles.
func (r *Report) checkBindings(ctx context.Context, c *Cluster, s settings.Settings) error {
	list := func(kind surroundings.Kind) []surroundings.Object {
		found, err := c.ObjectsOf(ctx, kind)
		if err != nil && !slices.Contains(fallback.Of(ctx).Forbidden(), kind.Resource()) { // reportForbidden has those
			r.Problems = append(r.Problems, Problem{incomplete, verdict.Info, "the findings on RoleBindings are unknown: " + err.Error()})
		}
		return found
	}
	roles := slices.DeleteFunc(list(kafkaroles.RoleKind), func(role surroundings.Object) bool { return kafkaroles.ReadRole(nil, role.Root, "") == nil })
	if len(roles) == 0 {
		return nil
	}
	bindings := slices.DeleteFunc(list(kafkaroles.BindingKind), func(binding surroundings.Object) bool { return !c.covers(workload.Identify(binding.Root).Namespace) })
	review := pipeline.New(s, surroundings.With(c.state(s), slices.Concat(roles, bindings, list(surroundings.ServiceAccount))...))
	for _, binding := range bindings {
		result, err := review.Review(ctx, pipeline.Request{Root: binding.Root, SkipMutators: true})
		if err != nil {
			return err
		}
		if findings := slices.DeleteFunc(result.Verdict.Findings, func(f verdict.Finding) bool { return !slices.Contains(bindingRules, f.Rule) }); len(findings) > 0 {
			r.Resources = append(r.Resources, Resource{workload.Identify(binding.Root), findings})
		}
	}
	return nil
}

// checkStatus reports the bindings in the named namespaces that sluice acl status does not show as applied.
func (r *Report) checkStatus(ctx context.Context, c *Cluster) {
	for _, namespace := range c.names.Namespaces {
		status, err := teamstatus.Read(ctx, c.reader, namespace)
		if err != nil {
			r.Problems = append(r.Problems, Problem{incomplete, verdict.Info, err.Error()})
			continue
		}
		for _, row := range status.Review(nil, nil, time.Now()) {
			severity := verdict.Info
			if row.Failed || row.State == teamstatus.Unknown {
				severity = verdict.Warning
			}
			if row.State != teamstatus.Applied {
				r.Problems = append(r.Problems, Problem{bindingNotApplied, severity, fmt.Sprintf("RoleBinding %q is %s on Kafka cluster %s", namespace+"/"+row.Name, row.State, row.Cluster)})
			}
		}
	}
}

// reportForbidden names the permissions without which an audit of some namespaces is incomplete.
func (r *Report) reportForbidden(ctx context.Context) {
	var names []string
	for _, resource := range fallback.Of(ctx).Forbidden() {
		name, _, _ := strings.Cut(resource, ".")
		names = append(names, name)
	}
	if len(names) > 0 {
		r.Problems = append(r.Problems, Problem{incomplete, verdict.Info,
			"results that depend on other namespaces are unknown; ask for permission to list these in all namespaces: " + strings.Join(slices.Compact(names), ", ")})
	}
}
