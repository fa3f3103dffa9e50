package facts

import (
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Subject is what a rule judges, by the name that rules have for it: the role of a
// process, or what else there is a class of.
type Subject string

// The subjects beside the roles of processes.
const (
	// Access is a Role or RoleBinding.
	Access Subject = "access"
	// ACL is one operation of an ACL, that an operator's resource or a command of a pod
	// writes.
	ACL Subject = "acl"
	// Certificate is a Certificate of cert-manager's whose Secret a process has.
	Certificate Subject = "certificate"
	// ClientLimit is a line of the file with the limits of Kafka's clients.
	ClientLimit Subject = "client-limit"
	// ClientSetting is a setting that says which version of Kafka's protocol a client speaks.
	ClientSetting Subject = "client-setting"
	// Connection is a connection that a pod makes to others.
	Connection Subject = "connection"
	// Credential is a password that stands in the open in the pod of a process.
	Credential Subject = "credential"
	// Dial is a command of a pod that connects to others.
	Dial Subject = "dial"
	// EnvoyPatch is a patch of an EnvoyFilter that is about Kafka or ZooKeeper.
	EnvoyPatch Subject = "envoy-patch"
	// Job is the pod of a Job, or of a CronJob.
	Job Subject = "job"
	// MeshIdentity is a problem with the mesh identity of a Kafka node.
	MeshIdentity Subject = "mesh-identity"
	// Mirror is what a MirrorMaker copies from one cluster to another.
	Mirror Subject = "mirror"
	// Operator is the pod of an operator of Kafka or ZooKeeper.
	Operator Subject = "operator"
	// Service is a Service that selects the pod of a process.
	Service Subject = "service"
	// ServicePort is a port of such a Service.
	ServicePort Subject = "service-port"
	// Sidecar is a native sidecar of a pod, beside istio-proxy.
	Sidecar Subject = "sidecar"
	// Streams is a container of a Kafka Streams application that tells its peers where it is.
	Streams Subject = "streams"
	// StrimziListener and StrimziSuperUser are items of a Kafka resource of Strimzi's.
	StrimziListener  Subject = "strimzi-listener"
	StrimziSuperUser Subject = "strimzi-super-user"
	// StrimziCompanion is an Istio object that such a resource lacks.
	StrimziCompanion Subject = "strimzi-companion"
	// StrimziEntityOperator is the Topic Operator or the User Operator of such a resource.
	StrimziEntityOperator Subject = "strimzi-entity-operator"
	// StrimziUser and StrimziTopic are a KafkaUser and a KafkaTopic of Strimzi's.
	StrimziUser  Subject = "strimzi-user"
	StrimziTopic Subject = "strimzi-topic"
	// KoperatorUser and KoperatorTopic are those of Koperator's.
	KoperatorUser  Subject = "koperator-user"
	KoperatorTopic Subject = "koperator-topic"
	// SupertubesACL is a KafkaACL of Supertubes', which gives a user of Koperator's clusters
	// his rights.
	SupertubesACL Subject = "supertubes-acl"
)

// Instance is one thing to judge: what the facts of its class are taken from.
type Instance interface {
	// Named is the name by which rules choose it.
	Named() Subject
	// Called is what a person calls it, as in "container kafka".
	Called() string
	// Within is the object that it is, or is a part of.
	Within() Home
}

// Home is an object that is, or holds, what is judged.
type Home struct {
	surroundings.Object
	Name verdict.Object
}

// HomeOf names an object. namespace is that of an object which does not say.
func HomeOf(object surroundings.Object, namespace string) Home {
	name := workload.Identify(object.Root)
	if name.Namespace == "" {
		name.Namespace = namespace
	}
	return Home{object, name}
}
