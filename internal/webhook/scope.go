package webhook

import (
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
)

// URL paths of the handlers.
const (
	MutatePath   = "/mutate"
	ValidatePath = "/validate"
	SettingsPath = "/settings"
	// ReviewPath is the only one that the reviewer serves.
	ReviewPath = "/review"
)

// systemNamespaces are always exempt, even if a webhook configuration matches them, because a
// cluster whose system pods cannot start cannot be repaired.
var systemNamespaces = []string{"kube-system", "kube-public", "kube-node-lease"}

// mirrorAnnotation marks the mirror pod of a static pod. The kubelet runs the manifest on its disk
// regardless of changes to the mirror pod, and rejects a mirror pod that differs.
const mirrorAnnotation = "kubernetes.io/config.mirror"

// The admission operations that Sluice handles.
const (
	create = "CREATE"
	update = "UPDATE"
	remove = "DELETE"
)

// outOfScope returns the response for a request that Sluice does not review. ok is false if it
// should be reviewed.
func (a *Admission) outOfScope(r *review, handled bool) (response Response, ok bool) {
	switch {
	case !handled:
		return Allowed(Unhandled, "not reviewed: "+clip(r.describe())), true
	case slices.Contains(a.exempt, r.namespace):
		return Allowed(Exempt, "not reviewed: namespace "+r.namespace+" is exempt"), true
	case r.object.At("metadata", "annotations", mirrorAnnotation) != nil:
		return Allowed(Exempt, "not reviewed: mirror pod"), true
	}
	return Response{}, false
}

// isPod reports whether the request creates a pod.
func (r *review) isPod() bool {
	return r.operation == create && r.subresource == "" && r.group == "" && r.kind == "Pod"
}

// isRole reports whether the request creates or updates a Role or ClusterRole.
func (r *review) isRole() bool {
	return (r.operation == create || r.operation == update) && r.subresource == "" && r.group == kafkaroles.RoleKind.Group &&
		(r.kind == kafkaroles.RoleKind.Name || r.kind == kafkaroles.ClusterRoleKind.Name)
}

// template returns the matching entry of templates if the request creates or updates a kind with a
// pod template.
func (r *review) template() (template, bool) {
	if r.subresource != "" || r.operation != create && r.operation != update {
		return template{}, false
	}
	i := slices.IndexFunc(templates, func(t template) bool { return t.group == r.group && t.kind == r.kind })
	if i < 0 {
		return template{}, false
	}
	return templates[i], true
}

// unchanged reports whether the request is an update that does not change the pod template.
func (r *review) unchanged(t template) bool {
	return r.operation == update && document.Equal(r.object.At(t.path...), r.oldObject.At(t.path...))
}

// objectOf returns the request's object, or an error if it is missing.
func (r *review) objectOf() (*document.Node, error) {
	if r.object == nil || r.object.Kind != document.Mapping {
		return nil, fmt.Errorf("request.object is missing for %s", r.describe())
	}
	return r.object, nil
}
