package strimzi

import (
	"encoding/json"
	"fmt"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/surroundings"
)

// OperatorOfChart returns the Deployment that Strimzi's Helm chart installs with some values, as far as Sluice
// reads it. It returns nil for another chart.
//
// Source: 060-Deployment-strimzi-cluster-operator.yaml in the chart of strimzi/strimzi-kafka-operator.
func OperatorOfChart(chart, namespace string, values []byte) []byte {
	var given struct {
		GenerateNetworkPolicy any
		WatchAnyNamespace     bool
		WatchNamespaces       []string
		ExtraEnvs             []map[string]any
		Labels, Annotations   map[string]any
	}
	if chart != "strimzi-kafka-operator" || yaml.Unmarshal(values, &given) != nil {
		return nil
	}
	type fields = map[string]any
	watched := fields{"name": "STRIMZI_NAMESPACE", "valueFrom": fields{"fieldRef": fields{"fieldPath": "metadata.namespace"}}}
	if given.WatchAnyNamespace {
		watched = fields{"name": "STRIMZI_NAMESPACE", "value": "*"}
	} else if len(given.WatchNamespaces) > 0 {
		watched = fields{"name": "STRIMZI_NAMESPACE", "value": strings.Join(append(given.WatchNamespaces, namespace), ",")}
	}
	variables := []fields{watched}
	if given.GenerateNetworkPolicy != nil {
		variables = append(variables, fields{"name": policyVariable, "value": fmt.Sprint(given.GenerateNetworkPolicy)})
	}
	const name = "strimzi-cluster-operator"
	labels := fields{"name": name, kindLabel: OperatorLabels[kindLabel]}
	for key, value := range given.Labels {
		labels[key] = fmt.Sprint(value)
	}
	container := fields{"name": name, "image": "strimzi/operator", "args": []string{"/opt/strimzi/bin/" + surroundings.StrimziOperatorScript}, "env": append(variables, given.ExtraEnvs...)}
	pod := fields{"metadata": fields{"labels": labels, "annotations": given.Annotations}, "spec": fields{"serviceAccountName": name, "containers": []fields{container}}}
	text, _ := json.Marshal(fields{
		"apiVersion": "apps/v1", "kind": "Deployment", "metadata": fields{"name": name, "namespace": namespace},
		"spec": fields{"selector": fields{"matchLabels": fields{"name": name}}, "template": pod},
	})
	return text
}
