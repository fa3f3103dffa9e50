package objectref

import (
	"cmp"
	"regexp"
	"strings"
)

// The kinds that have a principal but no pods.
const (
	ServiceAccount = "serviceaccount"
	KafkaUser      = "kafkauser"
)

// workloads lists the kinds whose pods may be Kafka clients. Strimzi's resources count, because users
// name them rather than the workloads that the operator derives.
var workloads = []string{
	"deployment", "statefulset", "daemonset", "replicaset", "job", "cronjob", "pod", "rollout", "kafkaconnect", "kafkamirrormaker2", "kafkabridge",
}

// shortNames maps kubectl's short names, and those of Strimzi's and Argo's CRDs, to kinds.
var shortNames = map[string]string{
	"po": "pod", "deploy": "deployment", "sts": "statefulset", "ds": "daemonset", "rs": "replicaset", "cj": "cronjob", "sa": ServiceAccount,
	"cm": "configmap", "ro": "rollout", "k": "kafka", "ku": KafkaUser, "kc": "kafkaconnect", "kmm2": "kafkamirrormaker2", "kb": "kafkabridge",
}

// Kind normalizes a kind in any case, in the plural or as a short name to its lowercase singular.
func Kind(text string) string {
	text = strings.ToLower(text)
	return cmp.Or(shortNames[text], strings.TrimSuffix(text, "s"))
}

var version = regexp.MustCompile(`^v\d+((alpha|beta)\d+)?(\.|$)`)

// kindAndGroup parses KIND[.VERSION][.GROUP]. The version does not change which object is meant.
func kindAndGroup(text string) (kind, group string) {
	kind, group, _ = strings.Cut(strings.ToLower(text), ".")
	return Kind(kind), version.ReplaceAllString(group, "")
}
