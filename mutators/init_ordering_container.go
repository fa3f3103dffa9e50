package mutators

import (
	"context"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/wait/target"
)

// waitBinary is the path of sluice-wait in its image.
const waitBinary = "/sluice-wait"

// container builds a sluice-wait container with the given extra fields. It meets the "restricted"
// Pod Security Standard in any pod and needs no writable file system.
func (o *ordering) container(ctx context.Context, name, mode string, groups []target.Group, more ...*document.Node) *document.Node {
	arguments := []*document.Node{document.NewString("--timeout=" + o.timeout())}
	for _, group := range groups {
		arguments = append(arguments, document.NewString(group.String()))
	}
	images := &o.review.Settings.Images
	fields := []*document.Node{
		document.NewString(name).WithKey("name"),
		document.NewString(images.From(images.Wait)).WithKey("image"),
		document.NewString("IfNotPresent").WithKey("imagePullPolicy"),
		document.NewSequence(document.NewString(waitBinary), document.NewString(mode)).WithKey("command"),
		document.NewSequence(arguments...).WithKey("args"),
		downwardAPIEnv(),
	}
	if token := o.tokenMount(); token != nil {
		fields = append(fields, document.NewSequence(token).WithKey("volumeMounts"))
	}
	fields = append(fields, more...)
	if resources := o.review.injectedResources(ctx, name != mesh.GateContainer).node(); resources != nil {
		fields = append(fields, resources.WithKey("resources"))
	}
	return document.NewMapping(append(fields, o.review.restrictedContext().WithKey("securityContext"))...)
}

func (o *ordering) timeout() string { return o.review.Settings.InitOrdering.Timeout.String() }

// execHandler builds the exec handler of a lifecycle hook or probe.
func execHandler(words ...string) *document.Node {
	nodes := make([]*document.Node, len(words))
	for i, word := range words {
		nodes[i] = document.NewString(word)
	}
	return document.NewMapping(document.NewSequence(nodes...).WithKey("command")).WithKey("exec")
}

// downwardAPIEnv builds the variables that sluice-wait needs to look up its own pod in the API
// server.
func downwardAPIEnv() *document.Node {
	var entries []*document.Node
	for _, variable := range [][2]string{{"POD_NAME", "metadata.name"}, {"POD_NAMESPACE", "metadata.namespace"}, {"POD_UID", "metadata.uid"}} {
		reference := document.NewMapping(document.NewString(variable[1]).WithKey("fieldPath"))
		source := document.NewMapping(reference.WithKey("fieldRef"))
		entries = append(entries, document.NewMapping(document.NewString(variable[0]).WithKey("name"), source.WithKey("valueFrom")))
	}
	return document.NewSequence(entries...).WithKey("env")
}

// serviceAccountPath is the mount path of the pod's service account token.
const serviceAccountPath = "/var/run/secrets/kubernetes.io/serviceaccount"

// tokenMount copies the application's service account mount, which sluice-wait uses to create
// Events and to detect that the pod is being deleted. The API server adds that mount to all
// containers, but before Sluice adds its own. It returns nil for a template or a pod without a
// tokenMount.
func (o *ordering) tokenMount() *document.Node {
	for _, mount := range o.review.application().Get("volumeMounts").Items() {
		if mount.Get("mountPath").Text() == serviceAccountPath {
			return document.NewMapping(
				document.NewString(mount.Get("name").Text()).WithKey("name"),
				document.NewString(serviceAccountPath).WithKey("mountPath"),
				document.NewBool(true).WithKey("readOnly"))
		}
	}
	return nil
}
