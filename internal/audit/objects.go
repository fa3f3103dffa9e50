package audit

import (
	"context"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/kube/fallback"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/internal/rules/reviewed"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// checkedKinds have rules of their own, and neither describe pods nor belong to any.
var checkedKinds = slices.DeleteFunc(append(slices.Clone(reviewed.Resources), surroundings.EnvoyFilter), func(kind surroundings.Kind) bool {
	return slices.Contains(operatedKinds, kind) || slices.Contains(operator.Kinds, kind) || kind.Group == surroundings.ScaledJob.Group || kind.Group == "dapr.io"
})

// checkObjects runs the rules on Roles, RoleBindings, users, topics, connectors and EnvoyFilters.
func (r *Report) checkObjects(ctx context.Context, c *Cluster, s settings.Settings) error {
	var unread []string
	list := func(kinds ...surroundings.Kind) (all []surroundings.Object) {
		for _, kind := range kinds {
			found, err := c.ObjectsOf(ctx, kind)
			if all = append(all, found...); err != nil && !slices.Contains(fallback.Of(ctx).Forbidden(), kind.Resource()) { // reportForbidden has those
				unread = append(unread, err.Error())
			}
		}
		return all
	}
	objects := r.forKafka(list(checkedKinds...))
	if len(objects) > 0 {
		related := list(surroundings.ServiceAccount, surroundings.StatefulSet)
		for _, kind := range slices.Concat(operatedKinds, []surroundings.Kind{surroundings.SupertubesSelector}) {
			found, _ := c.ObjectsOf(ctx, kind) // checkOperators reports the error
			related = append(related, found...)
		}
		review := c.pipeline(s, surroundings.Replacing(c.state(s), slices.Concat(objects, related)...))
		for _, object := range objects {
			if err := r.addResource(ctx, c, review, object.Root); err != nil {
				return err
			}
		}
	}
	if len(unread) > 0 {
		r.Problems = append(r.Problems, Problem{incomplete, verdict.Info, "the findings on RoleBindings and other objects are unknown: " + strings.Join(unread, "; ")})
	}
	return nil
}

// forKafka drops the Roles and RoleBindings of the namespaces that have neither Kafka Roles nor audited pods.
func (r *Report) forKafka(objects []surroundings.Object) []surroundings.Object {
	namespaces := map[string]bool{}
	for _, namespace := range r.Namespaces {
		namespaces[namespace.Name] = true
	}
	for _, object := range objects {
		if role := kafkaroles.ReadRole(nil, object.Root, ""); role != nil {
			namespaces[role.Namespace] = true
		}
	}
	return slices.DeleteFunc(objects, func(object surroundings.Object) bool {
		return surroundings.KindOf(object.Root).Group == kafkaroles.RoleKind.Group && !namespaces[workload.Identify(object.Root).Namespace]
	})
}

// addResource adds the findings of an object in an audited namespace, or of a pod under the name of its owner.
func (r *Report) addResource(ctx context.Context, c *Cluster, review *pipeline.Pipeline, root *document.Node) error {
	name := workload.Identify(root)
	if name.Kind == "Pod" {
		name = workload.OwnerOf(root)
	}
	if !c.covers(name.Namespace) {
		return nil
	}
	result, err := review.Review(ctx, pipeline.Request{Root: root, SkipMutators: true})
	if len(result.Verdict.Findings) > 0 {
		r.Resources = append(r.Resources, Resource{name, result.Verdict.Findings})
	}
	return err
}
