// Package objects computes the facts that do not belong to a Kafka or ZooKeeper process: ACLs,
// users, topics, RBAC roles, connections, and the commands and settings of arbitrary pods.
package objects

import (
	"context"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/acl/aclsource"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/surroundings"
)

// Classes are the fact classes that this package computes.
var Classes = []facts.Class{
	{Subjects: []facts.Subject{facts.ACL}, Meaning: "one operation of an ACL, from a RoleBinding, an operator's KafkaUser or KafkaACL, a resource of Jikkou or Crossplane, or a kafka-acls command that a pod runs", Table: aclTable},
	{Subjects: []facts.Subject{facts.ClientSetting}, Meaning: "a setting in a pod or ConfigMap that selects a client's Kafka protocol version", Table: clientSettingTable},
	{Subjects: []facts.Subject{facts.Connection}, Meaning: "a connection between pods that is blocked before it reaches Kafka or ZooKeeper", Table: connectionTable},
	{Subjects: []facts.Subject{facts.Dial}, Meaning: "a command in a pod that opens a connection, as a port check or to send a request", Table: dialTable},
	{Subjects: []facts.Subject{facts.Job}, Meaning: "the pod of a Job or CronJob that runs Kafka, ZooKeeper or their tools", Table: jobTable},
	{Subjects: []facts.Subject{facts.MeshIdentity}, Meaning: "a reason why mesh identity does not work on a Kafka node, given the settings and the other nodes of its cluster", Table: identityProblemTable},
	{Subjects: []facts.Subject{facts.Mirror}, Meaning: "a MirrorMaker 2 replication flow, from a pod's config file, or a Strimzi KafkaMirrorMaker2 or KafkaConnector", Table: mirrorTable},
	{Subjects: []facts.Subject{facts.Sidecar}, Meaning: "a native sidecar other than istio-proxy: Kroxylicious in any pod, or any sidecar in a pod that runs Kafka or ZooKeeper", Table: sidecarTable},
	{Subjects: []facts.Subject{facts.Streams}, Meaning: "a Kafka Streams container that advertises an address in application.server", Table: streamsTable},
	{Subjects: []facts.Subject{facts.Operator}, Meaning: "the pod of Strimzi's Cluster Operator, Koperator, or Pravega's ZooKeeper operator", Table: operatorTable},
	{Subjects: []facts.Subject{facts.StrimziUser, facts.StrimziTopic, facts.KoperatorUser, facts.KoperatorTopic, facts.SupertubesACL}, Meaning: "a Strimzi or Koperator KafkaUser or KafkaTopic, or a Supertubes KafkaACL", Table: userTable},
	{Subjects: []facts.Subject{facts.StrimziListener}, Meaning: "a listener in a Strimzi Kafka resource", Table: strimziListenerTable},
	{Subjects: []facts.Subject{facts.StrimziSuperUser}, Meaning: "a superUsers entry in a Strimzi Kafka resource", Table: strimziSuperUserTable},
	{Subjects: []facts.Subject{facts.StrimziEntityOperator}, Meaning: "the Topic Operator or User Operator of a Strimzi Kafka resource", Table: entityOperatorTable},
	{Subjects: []facts.Subject{strimziPortSubject}, Meaning: "port 9090 or 9091 of a Strimzi Kafka resource, unless Strimzi is known to authenticate it", Table: strimziPortTable},
	{Subjects: []facts.Subject{facts.StrimziCompanion, koperatorCompanion}, Meaning: "an Istio object that a Strimzi Kafka or a Koperator KafkaCluster lacks", Table: missingCompanionTable},
	{Subjects: []facts.Subject{facts.Access}, Meaning: "a Role or RoleBinding, which may grant access to the pods in its namespace", Table: accessTable},
	{Subjects: []facts.Subject{facts.EnvoyPatch}, Meaning: "a configPatches entry in an EnvoyFilter that adds a Kafka or ZooKeeper filter", Table: envoyPatchTable},
}

// supertubesACL is the KafkaACL kind of Supertubes.
var supertubesACL = surroundings.Kind{Group: "kafka.banzaicloud.io", Name: "KafkaACL"}

// finders maps each supported kind to the function that returns its instances.
var finders = map[surroundings.Kind]func(context.Context, facts.Home, surroundings.Surroundings) []facts.Instance{
	operators.StrimziMirrorMaker: strimziMirrors,
	strimzi.ConnectorKind:        connectorMirrors,
	surroundings.EnvoyFilter:     envoyPatches,
	surroundings.StrimziKafka:    strimziKafka,

	{Group: "kafka.strimzi.io", Name: "KafkaTopic"}: strimziTopics,
	surroundings.StrimziUser:                        strimziUsers,
	surroundings.KoperatorUser:                      koperatorUsers,

	supertubesACL: supertubesACLs,
	{Group: "kafka.banzaicloud.io", Name: "KafkaTopic"}: koperatorTopics,

	{Group: "rbac.authorization.k8s.io", Name: "Role"}:        rbacInstances,
	{Group: "rbac.authorization.k8s.io", Name: "RoleBinding"}: rbacInstances,

	aclsource.JikkouAuthorization: declaredACLs,
	aclsource.CrossplaneKinds[0]:  declaredACLs,
	aclsource.CrossplaneKinds[1]:  declaredACLs,

	{Group: "", Name: "ConfigMap"}:       settingsOfConfigMap,
	{Group: "", Name: "Pod"}:             podCommands,
	{Group: "apps", Name: "DaemonSet"}:   podCommands,
	{Group: "apps", Name: "Deployment"}:  podCommands,
	{Group: "apps", Name: "StatefulSet"}: podCommands,
	{Group: "batch", Name: "CronJob"}:    podCommands,
	{Group: "batch", Name: "Job"}:        podCommands,
}

// Find returns the instances to check in an object that runs no recognized process, or nil for an
// unsupported kind.
func Find(ctx context.Context, in facts.Home, state surroundings.Surroundings) []facts.Instance {
	if of, ok := finders[surroundings.KindOf(in.Root)]; ok {
		return of(ctx, in, state)
	}
	return nil
}
