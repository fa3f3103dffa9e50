// Package workload says what a pod is: which processes of a Kafka or ZooKeeper
// cluster, or around one, run in it, of which distribution, with which configuration, and by which route that
// configuration can be changed. Distributions are data; see distributions/.
package workload

import (
	"context"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// Workload is a pod, or the template of one, with at least one recognised process.
type Workload struct {
	// Object names the object that was given: the pod, or what holds the template.
	Object verdict.Object
	// Root is the tree of that object.
	Root *document.Node
	// Pod is the node with the pod's metadata and spec: Root itself for a Pod,
	// .spec.template for a Deployment, and so on.
	Pod *document.Node
	// Sidecar says whether the pod already carries Istio's proxy, and how.
	Sidecar mesh.Sidecar
	// Processes are the recognised processes in the order of their containers.
	Processes []*Process
	// Creating says that a cluster is only creating the object, so that what belongs beside it
	// may come next. The tree does not tell: it is set by who asks for a judgement.
	Creating bool
	// AwaitsIdentity says that its brokers take the mesh's identity as soon as their pods have
	// Istio's proxy, which no template has.
	AwaitsIdentity bool
}

// InMesh says whether the pods will have Istio's sidecar.
func (w *Workload) InMesh(ctx context.Context, around surroundings.Surroundings) mesh.Membership {
	return mesh.Of(ctx, w.Sidecar, w.Object.Namespace, around)
}

// Process is one Kafka or ZooKeeper process: one container that runs it.
type Process struct {
	Role catalogue.Role
	// Controller is true for a KRaft controller, combined or not.
	Controller bool
	// KRaft is true for a Kafka process that needs no ZooKeeper.
	KRaft bool
	// Distribution is the catalogue's row.
	Distribution *catalogue.Distribution
	// Owner is the operator that made the pod; nil where people and charts did.
	Owner *catalogue.Owner
	// Container is the container's node.
	Container *document.Node
	// Version is the version of Kafka or ZooKeeper that the image tag tells, as in
	// "3.9.4", or "3.6" for a distribution that counts its own releases; empty when
	// the tag does not tell.
	Version string
	// Reading says whether the process is configured by its environment variables.
	Reading EnvironmentUse
	// Presumed is true when only the name of the image and the ports tell the process:
	// nothing of how it is configured can be seen.
	Presumed bool
	// ConfigurationFile is the file that the command line names, empty when there is
	// none to be seen.
	ConfigurationFile string

	pod         *document.Node
	start       *catalogue.Start
	call        script.Call
	environment *script.Environment
	overrides   []override
	mounted     *document.Node
	underlain   bool
	// file is what the configuration file says. filePlace is where it is written, or
	// what mounts it, and fileName what a person would call it: "zoo.cfg in ConfigMap
	// zookeeper", or nothing when that is not to be seen.
	file      fileProperties
	filePlace script.Place
	fileName  string
	made      *madeOfVariables
}

// EnvironmentUse says whether a process is configured by its environment variables.
type EnvironmentUse string

// The readings.
const (
	// Read: the image's start script turns the variables into the configuration.
	Read EnvironmentUse = "read"
	// Hidden: a configuration file is mounted, and takes the place of the variables.
	Hidden EnvironmentUse = "hidden"
	// Bypassed: the command does not run what reads the variables.
	Bypassed EnvironmentUse = "bypassed"
	// Unclear: the command is a script that cannot be seen.
	Unclear EnvironmentUse = "unclear"
	// NoContract: no variables configure this distribution.
	NoContract EnvironmentUse = "no-contract"
)

// Setting is the effective value of one property.
type Setting struct {
	// Value is the value as the process will read it.
	Value string
	// Known is false when something sets the property to a value that cannot be
	// seen, such as a secretKeyRef; Value is then empty.
	Known bool
	// Shape is, for some values that cannot be seen as a whole, the value with what cannot
	// be seen as it is written, "PLAINTEXT://$(POD_IP):9092", or as HiddenPart.
	Shape string
	// Place is where the value is written. A default is written nowhere.
	script.Place
	// Source says by which means the value is set.
	Source script.Provenance
}

// HiddenPart stands in a Shape for what is written nowhere.
const HiddenPart = "${?}"

// Written returns the value, or as much of it as can be seen.
func (s Setting) Written() string {
	if s.Known {
		return s.Value
	}
	return s.Shape
}

// Name returns the name of the process's container.
func (p *Process) Name() string { return p.Container.Get("name").Text() }

// Route is the way by which a property of a process can be set through its pod.
type Route struct {
	Kind RouteKind
	// Env is the variable for RouteEnv and RouteEnvList.
	Env string
	// Value is what the variable or argument must hold for the asked value, in the
	// distribution's spelling: "yes" for true in Bitnami's images, for example. For
	// RouteEnvList and RouteArgument it is the whole "property=value".
	Value string
	// Current is what the variable holds now, as the container's env would have to say
	// it. From is the text of the ConfigMap that says it in its stead, if one does: what
	// is set in the container counts more.
	Current string
	From    *script.ConfigText
	// Separator stands between the properties of a RouteEnvList.
	Separator string
	// Words are, for RouteArgument, what to append to the container's args. They are
	// empty when Replace says what to do instead. For RouteScript they are what the list
	// Replace must hold; empty when that is a script.
	Words []string
	// Replace is, for RouteArgument and RouteScript, the string of the container that
	// must become Text: an argument that sets the property already, or the shell script
	// that holds the command line.
	Replace *document.Node
	Text    string
	// Script is true when a shell script starts the server, or will, and is rewritten.
	Script bool
	// Why says, for RouteNone, which reason code a skip has. A RouteScript has one where
	// people can do better than to have their script rewritten.
	Why verdict.Code
	// Instead is the sentence of such a skip, without a capital or a full stop: why
	// the pod cannot carry the property, and what to do.
	Instead string
	// Near is where to do it, for RouteNone; nowhere when that cannot be told.
	Near script.Place
}

// RouteKind is the kind of a route.
type RouteKind string

// The kinds of routes.
const (
	// RouteEnv: a variable of the container holds the property's value.
	RouteEnv = RouteKind(catalogue.ByEnv)
	// RouteEnvList: a variable holds several properties, such as ZOO_CFG_EXTRA.
	RouteEnvList = RouteKind(catalogue.ByEnvList)
	// RouteArgument: the command line takes an option such as --override
	// property=value.
	RouteArgument = RouteKind(catalogue.ByArgument)
	// RouteScript: the script that starts the server writes the property into the
	// configuration file, by a step more.
	RouteScript = RouteKind(catalogue.ByScript)
	// RouteNone: a pod cannot carry the property.
	RouteNone RouteKind = "none"
)
