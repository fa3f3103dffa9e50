package operators

import "slices"

// strimziDescription describes a Strimzi component.
//
// Sources: KafkaClusterSpec, KafkaNodePoolSpec, JvmOptions and the templates in
// api/src/main/java/io/strimzi/api/kafka/model, and VolumeUtils.java, in
// strimzi/strimzi-kafka-operator.
func strimziDescription(row, container string) *description {
	template := container + "Container"
	if container == "cruise-control" {
		template = "cruiseControlContainer"
	}
	d := &description{
		row: row, container: container,
		pod: fieldsBelow([]string{"template", "pod"}, "terminationGracePeriodSeconds", "securityContext"),
		server: append(fieldsBelow([]string{"template", template}, "securityContext", "env"),
			podField{"resources", []string{"resources"}}, podField{"image", []string{"image"}}),
		properties: [][]string{{"config"}}, java: [][]string{{"jvmOptions"}}, jmx: []string{"jmxOptions"},
	}
	switch container {
	case "kafka":
		d.authorization, d.zookeeper = []string{"authorization"}, []string{"spec", "zookeeper"}
		d.storage, d.directory, d.replicas = []string{"storage"}, "/var/lib/kafka/data", []string{"replicas"}
	case "zookeeper":
		d.storage, d.directory, d.replicas = []string{"storage"}, "/var/lib/zookeeper", []string{"replicas"}
	}
	return d
}

// confluentDescription describes a Confluent for Kubernetes component.
//
// Source: the resources in confluentinc/confluent-kubernetes-examples.
func confluentDescription(row, container string) *description {
	return &description{
		row: row, container: container,
		pod: []podField{
			{"terminationGracePeriodSeconds", []string{"podTemplate", "terminationGracePeriodSeconds"}},
			{"securityContext", []string{"podTemplate", "podSecurityContext"}},
		},
		server: []podField{
			{"resources", []string{"podTemplate", "resources"}}, {"env", []string{"podTemplate", "envVars"}},
			{"image", []string{"image", "application"}},
		},
		properties: [][]string{{"configOverrides", "server"}, {"configOverrides", "peers"}, {"peers"}}, java: [][]string{{"configOverrides", "jvm"}},
		authorization: []string{"authorization"}, superUsers: true,
		replicas: []string{"replicas"}, zookeeper: []string{"spec", "dependencies", "zookeeper"},
	}
}

// koperatorDescription describes a broker or broker group whose fields are under the given path.
//
// Source: api/v1beta1/kafkacluster_types.go in banzaicloud/koperator.
func koperatorDescription(below ...string) *description {
	at := func(name string) []string { return append(slices.Clone(below), name) }
	return &description{
		row: "koperator-kafka", container: "kafka",
		pod: []podField{
			{"terminationGracePeriodSeconds", at("terminationGracePeriodSeconds")}, {"securityContext", at("podSecurityContext")},
		},
		server: []podField{
			{"resources", at("resourceRequirements")}, {"securityContext", at("securityContext")},
			{"env", at("envs")}, {"image", at("image")},
		},
		common:     [][]string{{"spec", "clusterWideConfig"}, {"spec", "readOnlyConfig"}},
		properties: [][]string{at("config"), {"readOnlyConfig"}},
		java:       [][]string{at("kafkaHeapOpts"), at("kafkaJvmPerfOpts")},
		storage:    at("storageConfigs"), zookeeper: []string{"spec", "zkAddresses"},
	}
}

// pravegaDescription reads only the config fields that have ZooKeeper's own names. The operator
// generates the other properties and writes them after additionalConfig.
//
// Sources: api/v1beta1/zookeepercluster_types.go and pkg/zk/generators.go in
// pravega/zookeeper-operator.
var pravegaDescription = &description{
	row: "pravega-zookeeper", container: "zookeeper",
	pod:        fieldsBelow([]string{"pod"}, "terminationGracePeriodSeconds", "securityContext"),
	server:     fieldsBelow([]string{"pod"}, "resources", "env"),
	properties: [][]string{{"config"}},
	storage:    []string{"storageType"}, directory: "/data", replicas: []string{"replicas"},
}

// fieldsBelow returns the fields under path that have the same names as in a pod.
func fieldsBelow(path []string, names ...string) (all []podField) {
	for _, name := range names {
		all = append(all, podField{name, append(slices.Clone(path), name)})
	}
	return all
}
