package mutators

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Names in the pod.
const (
	plugInContainer = "sluice-principal"
	plugInVolume    = "sluice-principal"
	secretVolume    = "sluice-identity"
	limitsVolume    = "sluice-limits"
	classPath       = "CLASSPATH" // kafka-run-class.sh puts Kafka's own jars behind it
)

// placePlugIn puts the jar on the class path of a process, and the secret beside it.
func placePlugIn(ctx context.Context, review *Review, process *workload.Process) {
	placeJar(ctx, review, process)
	mountVolume(review, process, verdict.PrincipalPlugIn, mapping("name", secretVolume, "secret", mapping("secretName", identity.SecretName)), identity.SecretDirectory)
}

// mountVolume gives the pod a volume, and the process what is on it.
func mountVolume(review *Review, process *workload.Process, reason verdict.Code, volume *document.Node, directory string) {
	container, spec, name := process.Container, review.pod().Get("spec"), volume.Get("name").Text()
	if named(spec.Get("volumes"), name) == nil {
		review.change(reason, container, review.path(spec, "volumes"), "the pod now has the volume "+name,
			func(e *document.Editor) { e.AppendItem(spec, "volumes", volume) })
	}
	if named(container.Get("volumeMounts"), name) == nil {
		review.change(reason, container, review.path(container, "volumeMounts"), "the broker now finds "+name+" at "+directory, func(e *document.Editor) {
			e.AppendItem(container, "volumeMounts", mapping("name", name, "mountPath", directory, "readOnly", document.NewBool(true)))
		})
	}
}

// placeJar puts the jar on the class path of a process: an init container copies it out of our image,
// or the image itself is a volume. Where an operator compares the class path, the jar goes into a directory that
// is on it already.
func placeJar(ctx context.Context, review *Review, process *workload.Process) {
	container, spec, volume := process.Container, review.pod().Get("spec"), plugInVolume
	compared := comparesClassPath(review, process) != nil
	if compared {
		volume = jarsOf(review, container)
	}
	asVolume := review.Settings.Identity.ImageVolume && !compared
	jar := identity.PlugInDirectory + "/" + identity.PlugInFile
	if asVolume {
		jar = identity.PlugInDirectory + identity.PlugInInImage
	}
	report := func(message, path string, edit func(*document.Editor)) {
		review.change(verdict.PrincipalPlugIn, container, path, message, edit)
	}
	if !compared {
		mountVolume(review, process, verdict.PrincipalPlugIn, plugIn(review, asVolume), identity.PlugInDirectory)
	}
	if !asVolume && named(spec.Get("initContainers"), plugInContainer) == nil {
		report("an init container now brings the plug-in", review.path(spec, "initContainers"),
			func(e *document.Editor) { e.AppendItem(spec, "initContainers", copier(ctx, review, volume)) })
	}
	review.pullSecrets(verdict.PrincipalPlugIn, "the plug-in")
	current := document.EnvEntry(container, classPath).Get("value").Text()
	switch {
	case compared:
	case current == "":
		report("the plug-in is now on the class path", review.path(container, "env"),
			func(e *document.Editor) { e.SetEnv(container, classPath, jar) })
	case !onClassPath(current, jar):
		report("the plug-in is now on the class path", review.path(document.EnvEntry(container, classPath), "value"),
			func(e *document.Editor) { e.SetEnv(container, classPath, current+":"+jar) })
	}
}

// labelPorts sets the labels that select the filters.
func labelPorts(review *Review, plan *listenerPlan) {
	metadata, unless := review.pod().Get("metadata"), ""
	review.identityPorts = plan.ports
	if plan.unserved {
		unless = ", if a Service has the port: none that selects the pod can be seen"
	}
	for _, port := range plan.ports {
		label := identity.Label(port)
		if metadata.At("labels", label).Text() == identity.LabelValue {
			continue
		}
		review.change(verdict.PrincipalLabel, metadata, review.path(review.pod(), "metadata", "labels", label),
			"the pod's proxy now says who connects to port "+strconv.Itoa(port)+unless,
			func(e *document.Editor) { e.SetLabel(review.pod(), label, identity.LabelValue) })
	}
}

// giveSecret gives istio-proxy the secret by which its header is believed. Into a proxy that
// is still to come Istio's injector merges what a container of its name has.
func giveSecret(review *Review) {
	spec, proxy := review.pod().Get("spec"), review.Workload.Sidecar.Container
	if proxy == nil {
		proxy = named(spec.Get("containers"), mesh.SidecarName)
	}
	if document.EnvEntry(proxy, identity.SecretVariable) != nil {
		return
	}
	variable := mapping("name", identity.SecretVariable, "valueFrom",
		mapping("secretKeyRef", mapping("name", identity.SecretName, "key", identity.SecretCurrent)))
	const message = "istio-proxy now has the secret by which the broker trusts it"
	if proxy == nil {
		review.change(verdict.PrincipalProxySecret, spec, review.path(spec, "containers"), message, func(e *document.Editor) {
			// Without a policy the API server makes it Always for an image without a tag, and the proxy's own would be pulled anew each time.
			e.AppendItem(spec, "containers", mapping("name", mesh.SidecarName, "image", mesh.AutoImage, "imagePullPolicy", "IfNotPresent", "env", document.NewSequence(variable)))
		})
		return
	}
	review.change(verdict.PrincipalProxySecret, proxy, review.path(proxy, "env"), message, func(e *document.Editor) { e.AppendItem(proxy, "env", variable) })
}

func plugIn(review *Review, asVolume bool) *document.Node {
	if asVolume {
		return mapping("name", plugInVolume, "image", mapping("reference", plugInImage(review), "pullPolicy", "IfNotPresent"))
	}
	return mapping("name", plugInVolume, "emptyDir", mapping("sizeLimit", "16Mi"))
}

func plugInImage(review *Review) string {
	return review.Settings.Images.From(review.Settings.Identity.Image)
}

// copier is the init container, which fills a volume. It needs no network and no privilege.
func copier(ctx context.Context, review *Review, volume string) *document.Node {
	fields := []any{
		"name", plugInContainer, "image", plugInImage(review), "imagePullPolicy", "IfNotPresent",
		"args", texts("identity", "plug-in", identity.PlugInDirectory),
		"securityContext", review.restrictedContext(),
		"volumeMounts", document.NewSequence(mapping("name", volume, "mountPath", identity.PlugInDirectory)),
	}
	if resources := review.smallResources(ctx); resources != nil {
		fields = append(fields, "resources", resources)
	}
	return mapping(fields...)
}

func onClassPath(path, jar string) bool { return slices.Contains(strings.Split(path, ":"), jar) }

// PluginImage returns the image from which a pod gets the broker plugin, or "" if that is unknown.
func PluginImage(pod *document.Node) string {
	image := cmp.Or(named(pod.At("spec", "initContainers"), plugInContainer).Get("image").Text(),
		named(pod.At("spec", "volumes"), plugInVolume).At("image", "reference").Text())
	if strings.HasSuffix(image, webhookImage) {
		return ""
	}
	return image
}

// LimitsConfigMap returns the ConfigMap with client limits that Sluice mounted into a pod, or "".
func LimitsConfigMap(pod *document.Node) string {
	return named(pod.At("spec", "volumes"), limitsVolume).At("configMap", "name").Text()
}
