// Package objects has the facts of what is judged by itself: ACLs, users, topics, roles, and what the
// containers of any pod do beside running Kafka or ZooKeeper.
package objects

import (
	"context"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/surroundings"
)

// Classes are the classes of what is judged without a process.
var Classes = []facts.Class{
	{Subjects: []facts.Subject{facts.ACL}, Meaning: "an operation of an ACL: of a KafkaUser of Strimzi or Koperator, of a KafkaACL of Supertubes, or of the command kafka-acls in a pod", Table: aclTable},
	{Subjects: []facts.Subject{facts.ClientSetting}, Meaning: "a setting that says which version of Kafka's protocol a client speaks, in a pod or a ConfigMap", Table: clientSettingTable},
	{Subjects: []facts.Subject{facts.Connection}, Meaning: "a connection between the pods of manifests that certainly ends before Kafka or ZooKeeper sees it", Table: connectionTable},
	{Subjects: []facts.Subject{facts.Dial}, Meaning: "a command of a pod by which it connects to others, to see whether they are there or to ask them something", Table: dialTable},
	{Subjects: []facts.Subject{facts.Job}, Meaning: "the pod of a Job or CronJob that runs Kafka, ZooKeeper or their tools", Table: jobTable},
	{Subjects: []facts.Subject{facts.MeshIdentity}, Meaning: "a reason why mesh identity does not work on a Kafka node, given the settings and the other nodes of its cluster", Table: identityProblemTable},
	{Subjects: []facts.Subject{facts.Mirror}, Meaning: "what a MirrorMaker 2 copies from one cluster to another, by the file that a pod reads or by a KafkaMirrorMaker2 of Strimzi", Table: mirrorTable},
	{Subjects: []facts.Subject{facts.Sidecar}, Meaning: "a native sidecar beside istio-proxy: Kroxylicious' in any pod, and all of a pod that runs Kafka or ZooKeeper", Table: sidecarTable},
	{Subjects: []facts.Subject{facts.Streams}, Meaning: "a container of a Kafka Streams application whose instances tell each other where they are, by application.server", Table: streamsTable},
	{Subjects: []facts.Subject{facts.Operator}, Meaning: "the pod of an operator: Strimzi's cluster operator, Koperator, or pravega's for ZooKeeper", Table: operatorTable},
	{Subjects: []facts.Subject{facts.StrimziUser, facts.StrimziTopic, facts.KoperatorUser, facts.KoperatorTopic, facts.SupertubesACL}, Meaning: "a KafkaUser or KafkaTopic of Strimzi or Koperator, or a KafkaACL of Supertubes", Table: userTable},
	{Subjects: []facts.Subject{facts.StrimziListener}, Meaning: "a listener of a Kafka resource of Strimzi", Table: strimziListenerTable},
	{Subjects: []facts.Subject{facts.StrimziSuperUser}, Meaning: "an item of the superUsers of a Kafka resource of Strimzi", Table: strimziSuperUserTable},
	{Subjects: []facts.Subject{facts.StrimziEntityOperator}, Meaning: "the Topic Operator or the User Operator of a Kafka resource of Strimzi", Table: entityOperatorTable},
	{Subjects: []facts.Subject{facts.StrimziCompanion}, Meaning: "an Istio object that a Kafka resource of Strimzi lacks", Table: missingCompanionTable},
	{Subjects: []facts.Subject{facts.Access}, Meaning: "a Role or RoleBinding, which may let somebody into the pods of its namespace", Table: accessTable},
	{Subjects: []facts.Subject{facts.EnvoyPatch}, Meaning: "an item of an EnvoyFilter's configPatches that brings a filter for Kafka or ZooKeeper", Table: envoyPatchTable},
}

// supertubesACL is a kind of objects that only write ACLs.
var supertubesACL = surroundings.Kind{Group: "kafka.banzaicloud.io", Name: "KafkaACL"}

// judged are the kinds of objects that are judged by themselves, without a process,
// and how the subjects of one are found.
var judged = map[surroundings.Kind]func(context.Context, facts.Home, surroundings.Surroundings) []facts.Instance{
	operators.StrimziMirrorMaker: strimziMirrors,
	surroundings.EnvoyFilter:     envoyPatches,
	surroundings.StrimziKafka:    strimziKafka,

	{Group: "kafka.strimzi.io", Name: "KafkaTopic"}: strimziTopics,
	surroundings.StrimziUser:                        strimziUsers,
	surroundings.KoperatorUser:                      koperatorUsers,

	supertubesACL: supertubesACLs,
	{Group: "kafka.banzaicloud.io", Name: "KafkaTopic"}: koperatorTopics,

	{Group: "rbac.authorization.k8s.io", Name: "Role"}:        accesses,
	{Group: "rbac.authorization.k8s.io", Name: "RoleBinding"}: accesses,

	{Group: "", Name: "ConfigMap"}:       settingsOfConfigMap,
	{Group: "", Name: "Pod"}:             podCommands,
	{Group: "apps", Name: "DaemonSet"}:   podCommands,
	{Group: "apps", Name: "Deployment"}:  podCommands,
	{Group: "apps", Name: "StatefulSet"}: podCommands,
	{Group: "batch", Name: "CronJob"}:    podCommands,
	{Group: "batch", Name: "Job"}:        podCommands,
}

// Find finds what is to be judged of an object that runs no process.
func Find(ctx context.Context, in facts.Home, around surroundings.Surroundings) []facts.Instance {
	if of, ok := judged[surroundings.KindOf(in.Root)]; ok {
		return of(ctx, in, around)
	}
	return nil
}
