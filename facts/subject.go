package facts

import (
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Subject names what a rule applies to: a process role, or one of the constants below.
type Subject string

// Subjects other than process roles.
const (
	// Access is a Role or RoleBinding.
	Access Subject = "access"
	// ACL is one operation of an ACL, declared in an operator's resource or a pod's command.
	ACL Subject = "acl"
	// Certificate is a cert-manager Certificate whose Secret a process mounts.
	Certificate Subject = "certificate"
	// ClientLimit is a line in the client limits file.
	ClientLimit Subject = "client-limit"
	// ClientSetting is a setting that selects a client's Kafka protocol version.
	ClientSetting Subject = "client-setting"
	// Connection is an outbound connection from a pod.
	Connection Subject = "connection"
	// Credential is a plaintext secret in the pod of a process.
	Credential Subject = "credential"
	// Dial is a command in a pod that opens a network connection.
	Dial Subject = "dial"
	// EnvoyPatch is an EnvoyFilter patch related to Kafka or ZooKeeper.
	EnvoyPatch Subject = "envoy-patch"
	// Job is the pod of a Job or CronJob.
	Job Subject = "job"
	// KafkaRule is a Kafka rule in a Role or ClusterRole, or its ACL annotation.
	KafkaRule Subject = "kafka-rule"
	// MeshIdentity is a problem with the mesh identity of a Kafka node.
	MeshIdentity Subject = "mesh-identity"
	// Mirror is a MirrorMaker replication flow between two clusters.
	Mirror Subject = "mirror"
	// Operator is the pod of a Kafka or ZooKeeper operator.
	Operator Subject = "operator"
	// PluginFeature is an optional feature of the broker plugin that is requested for a broker.
	PluginFeature Subject = "plugin-feature"
	// Service is a Service that selects the pod of a process.
	Service Subject = "service"
	// ServicePort is a port of such a Service.
	ServicePort Subject = "service-port"
	// Sidecar is a native sidecar other than istio-proxy.
	Sidecar Subject = "sidecar"
	// Streams is a Kafka Streams container that advertises an address to its peers.
	Streams Subject = "streams"
	// StrimziListener and StrimziSuperUser are list entries in a Strimzi Kafka resource.
	StrimziListener  Subject = "strimzi-listener"
	StrimziSuperUser Subject = "strimzi-super-user"
	// StrimziCompanion is an Istio object that such a resource lacks.
	StrimziCompanion Subject = "strimzi-companion"
	// StrimziEntityOperator is the Topic Operator or the User Operator of such a resource.
	StrimziEntityOperator Subject = "strimzi-entity-operator"
	// StrimziUser and StrimziTopic are a Strimzi KafkaUser and KafkaTopic.
	StrimziUser  Subject = "strimzi-user"
	StrimziTopic Subject = "strimzi-topic"
	// KoperatorUser and KoperatorTopic are a Koperator KafkaUser and KafkaTopic.
	KoperatorUser  Subject = "koperator-user"
	KoperatorTopic Subject = "koperator-topic"
	// SupertubesACL is a Supertubes KafkaACL, which grants permissions on a Koperator cluster.
	SupertubesACL Subject = "supertubes-acl"
)

// Instance is one occurrence of a subject, from which the facts of its class are computed.
type Instance interface {
	// Named returns the subject, which selects the rules that apply.
	Named() Subject
	// Called returns a display name, such as "container kafka".
	Called() string
	// Within returns the object that is or contains the instance.
	Within() Home
}

// Home is the object that is or contains an instance.
type Home struct {
	surroundings.Object
	Name verdict.Object
}

// HomeOf returns the Home for an object. namespace is used if the object does not set one.
func HomeOf(object surroundings.Object, namespace string) Home {
	name := workload.Identify(object.Root)
	if name.Namespace == "" {
		name.Namespace = namespace
	}
	return Home{object, name}
}
