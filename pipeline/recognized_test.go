package pipeline_test

import (
	"context"
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
)

// trusting is cluster state in which every namespace's brokers trust their own pods.
type trusting struct{ surroundings.None }

func (trusting) Namespace(context.Context, string) (surroundings.Namespace, surroundings.Knowledge) {
	return surroundings.Namespace{Annotations: map[string]string{"sluice.dev/principal-builder": "enforce"}}, surroundings.Found
}

func TestUnrelatedObjectsAreNotRecognized(t *testing.T) {
	for _, test := range []struct {
		name, manifest string
		want           bool
	}{
		{"a Role", "apiVersion: rbac.authorization.k8s.io/v1\nkind: Role\nmetadata: {name: r}\nrules: [{apiGroups: [\"\"], resources: [pods], verbs: [get]}]\n", false},
		{"a RoleBinding", "apiVersion: rbac.authorization.k8s.io/v1\nkind: RoleBinding\nmetadata: {name: r}\nroleRef: {kind: ClusterRole, name: view}\n", false},
		{"a Service", "apiVersion: v1\nkind: Service\nmetadata: {name: s}\nspec: {selector: {app: a}, ports: [{port: 80}]}\n", false},
		{"a pod that runs a Kafka tool", "apiVersion: v1\nkind: Pod\nmetadata: {name: p}\nspec: {containers: [{name: c, image: x, command: [kcat, -L, -b, 'kafka:9092']}]}\n", false},
		{"a broker", "apiVersion: v1\nkind: Pod\nmetadata: {name: p}\nspec: {containers: [{name: c, image: 'apache/kafka:4.1.0'}]}\n", true},
		{"a topic", "apiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\nmetadata: {name: t}\nspec: {partitions: 3}\n", true},
		{"a Role that allows exec into trusted pods", "apiVersion: rbac.authorization.k8s.io/v1\nkind: Role\nmetadata: {name: r}\nrules: [{apiGroups: [\"\"], resources: [pods/exec], verbs: [create]}]\n", true},
	} {
		t.Run(test.name, func(t *testing.T) {
			for doc, err := range document.Read(document.NewFile("x.yaml", []byte(test.manifest))) {
				if err != nil {
					t.Fatal(err)
				}
				result, err := pipeline.New(settings.Default(), trusting{}).Review(t.Context(), pipeline.Request{Root: doc.Root, Document: doc, Namespace: "shop"})
				if err != nil || result.Recognised != test.want {
					t.Errorf("recognized: %t, %v; verdict %+v", result.Recognised, err, result.Verdict)
				}
			}
		})
	}
}
