package ephemeral

import (
	"cmp"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/rand"

	"github.com/sluice-dev/sluice/mesh"
)

// imageUser is the user and group of Sluice's image.
const imageUser int64 = 65532

// newContainer returns the probe's container for a pod, and fills in the result's fields about it.
// It has no mounts and no variables, and does not share a container's process namespace.
func newContainer(pod *corev1.Pod, request *Request, result *Result) corev1.EphemeralContainer {
	result.Container = "sluice-probe-" + rand.String(5)
	client := result.chooseUser(pod, request.Container)
	command := []string{"/sluice-wait", "trace"}
	if request.TLS {
		command = append(command, "--tls")
	}
	return corev1.EphemeralContainer{EphemeralContainerCommon: corev1.EphemeralContainerCommon{
		Name: result.Container, Image: request.Image, ImagePullPolicy: corev1.PullIfNotPresent,
		Command: append(command, "--", request.Address),
		SecurityContext: &corev1.SecurityContext{
			RunAsUser: &result.User, RunAsGroup: &result.Group,
			// A pod with a root container is not restricted either.
			RunAsNonRoot:             new(result.User != 0),
			AllowPrivilegeEscalation: new(false),
			ReadOnlyRootFilesystem:   new(true),
			Capabilities:             &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
			SeccompProfile:           seccompProfile(pod, client),
		},
	}}
}

// seccompProfile returns the runtime's default, except on OpenShift. There the pod's
// SecurityContextConstraints may allow no profile but the client's, or none, as anyuid does.
func seccompProfile(pod *corev1.Pod, client *corev1.Container) *corev1.SeccompProfile {
	if pod.Annotations["openshift.io/scc"] == "" {
		return &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault}
	}
	if client.SecurityContext != nil {
		return client.SecurityContext.SeccompProfile // if nil, the pod's applies
	}
	return nil
}

// chooseUser takes the user and group of the client's container, because Istio does not capture the
// traffic of its proxy's user or group. It returns that container.
func (r *Result) chooseUser(pod *corev1.Pod, name string) *corev1.Container {
	all := slices.Concat(pod.Spec.Containers, pod.Spec.InitContainers)
	named := func(name string) int {
		return slices.IndexFunc(all, func(c corev1.Container) bool { return c.Name == name })
	}
	at := named(name)
	if at < 0 {
		var applications []string
		for i := range pod.Spec.Containers {
			if name := all[i].Name; name != mesh.SidecarName && name != mesh.GateContainer {
				applications = append(applications, name)
			}
		}
		if at = named(pod.Annotations["kubectl.kubernetes.io/default-container"]); at < 0 && len(applications) > 0 {
			at = named(applications[0])
		}
		if at = max(at, 0); len(applications) > 1 {
			r.Assumptions = append(r.Assumptions, "the client runs in container "+all[at].Name)
		}
	}
	user, group := idsOf(pod, &all[at])
	r.User, r.Group = *cmp.Or(user, new(imageUser)), *cmp.Or(group, new(imageUser))
	hasSidecar := named(mesh.SidecarName) >= 0 // ztunnel captures the traffic of every user
	if hasSidecar && (user == nil || group == nil) {
		what := map[bool]string{true: "user", false: "group"}[user == nil]
		r.Assumptions = append(r.Assumptions, fmt.Sprintf("the image of container %s does not run as %s 1337, which bypasses the sidecar; the pod does not state its %[2]s", all[at].Name, what))
	}
	return &all[at]
}

// idsOf returns a container's user and group, each nil if only its image knows.
func idsOf(pod *corev1.Pod, container *corev1.Container) (user, group *int64) {
	if own := container.SecurityContext; own != nil {
		user, group = own.RunAsUser, own.RunAsGroup
	}
	if shared := pod.Spec.SecurityContext; shared != nil {
		user, group = cmp.Or(user, shared.RunAsUser), cmp.Or(group, shared.RunAsGroup)
	}
	if status := statusOf(pod, container.Name); status != nil && status.User != nil && status.User.Linux != nil {
		user, group = cmp.Or(user, &status.User.Linux.UID), cmp.Or(group, &status.User.Linux.GID)
	}
	return user, group
}

// statusOf returns the status of a container of any type, or nil.
func statusOf(pod *corev1.Pod, name string) *corev1.ContainerStatus {
	all := slices.Concat(pod.Status.ContainerStatuses, pod.Status.InitContainerStatuses, pod.Status.EphemeralContainerStatuses)
	if at := slices.IndexFunc(all, func(s corev1.ContainerStatus) bool { return s.Name == name }); at >= 0 {
		return &all[at]
	}
	return nil
}
