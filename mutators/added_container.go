package mutators

import (
	"cmp"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// nonRoot is the UID of injected containers in a pod that would otherwise run them as root. It
// matches the user in Sluice's image.
const nonRoot = 65532

// Pod annotations with the SecurityContextConstraints that OpenShift has admitted a pod under, and
// that a template asks for.
const (
	admittedSCC = "openshift.io/scc"
	requiredSCC = "openshift.io/required-scc"
)

// addPullSecrets adds the configured imagePullSecrets for an injected image. A service account's
// pull secrets apply only to pods that have none of their own. The API server has already copied
// them into a Pod, but not into a template, so a template without a list is left unchanged.
func (r *Review) addPullSecrets(reason verdict.Code, what string) {
	spec := r.pod().Get("spec")
	list := spec.Get("imagePullSecrets")
	if len(list.Items()) == 0 && r.Workload.Object.Kind != "Pod" {
		return
	}
	for _, name := range r.Settings.Images.PullSecrets {
		if named(list, name) != nil {
			continue
		}
		r.change(reason, nearest(list, spec), r.path(spec, "imagePullSecrets"),
			"added image pull secret "+name+" for "+what,
			func(e *document.Editor) {
				e.AppendSpec(r.pod(), "imagePullSecrets", document.NewMapping(document.NewString(name).WithKey("name")))
			})
	}
}

// nearest returns node, or holder if node is nil.
func nearest(node, holder *document.Node) *document.Node {
	if node != nil {
		return node
	}
	return holder
}

// restrictedContext returns the securityContext of injected containers, which drops all privileges.
//
// OpenShift's SCC admission rejects a container that it would still have to complete, and it does not
// run again after a reinvoked webhook. So what it gave the application's container is repeated here.
func (r *Review) restrictedContext() *document.Node {
	own := r.application().Get("securityContext")
	drop, profile := []string{"ALL"}, mapping("type", "RuntimeDefault")
	if annotations := r.pod().At("metadata", "annotations"); annotations.Get(admittedSCC) != nil || annotations.Get(requiredSCC) != nil {
		for _, capability := range own.At("capabilities", "drop").Items() {
			if !slices.Contains(drop, capability.Text()) {
				drop = append(drop, capability.Text())
			}
		}
		// An SCC lists the profiles that it allows, and anyuid lists none.
		if profile = cmp.Or(own.Get("seccompProfile"), r.pod().At("spec", "securityContext", "seccompProfile")); profile != nil {
			profile = profile.Copy()
		}
	}
	fields := []any{
		"allowPrivilegeEscalation", document.NewBool(false), "capabilities", mapping("drop", stringList(drop...)),
		"readOnlyRootFilesystem", document.NewBool(true), "runAsNonRoot", document.NewBool(true),
	}
	if profile != nil {
		fields = append(fields, "seccompProfile", profile)
	}
	if user, ok := r.injectedUser(); ok {
		fields = append(fields, "runAsUser", document.NewNumber(user))
	}
	return mapping(fields...)
}

// injectedUser returns the runAsUser of injected containers. The application's UID is the one that
// admission is known to allow. ok is false if the pod's or the image's user applies, or the one that
// the platform assigns.
func (r *Review) injectedUser() (user int64, ok bool) {
	own := r.application().At("securityContext", "runAsUser")
	if user, ok := own.Int(); ok && user > 0 && own != workload.RunsAsProxy(r.pod(), r.application()) {
		return user, true
	}
	user, ok = r.pod().At("spec", "securityContext", "runAsUser").Int()
	return nonRoot, ok && user == 0
}

// application returns the container that injected containers are modeled on.
func (r *Review) application() *document.Node { return r.Workload.Processes[0].Container }
