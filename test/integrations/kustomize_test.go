package integrations

import "testing"

// Without a Kafka workload, inject prints what it read.
func TestKustomizeFlagRendersAsKustomizeDoes(t *testing.T) {
	directory := written(t, map[string]string{
		"base/kustomization.yaml": "resources: [web.yaml]\nconfigMapGenerator: [{name: web, literals: [MODE=on, PORT=0800]}]\n",
		"base/web.yaml": `apiVersion: apps/v1
kind: Deployment
metadata: {name: web, annotations: &notes {owner: shop}}
spec:
  template:
    metadata: {annotations: *notes}
    spec:
      containers: [{name: web, image: web, envFrom: [{configMapRef: {name: web}}]}]
---
{apiVersion: v1, kind: Namespace, metadata: {name: shop}}
`,
		"scaled/kustomization.yaml": "apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\nreplicas: [{name: web, count: 3}]\n",
		"live/kustomization.yaml": `resources: [../base]
components: [../scaled]
namespace: live
nameSuffix: "-1"
labels: [{pairs: {stage: live}, includeSelectors: true}]
images: [{name: web, newTag: "1.10"}]
configMapGenerator: [{name: web, behavior: merge, literals: [MODE=off]}]
patches:
  - target: {kind: Deployment}
    patch: '[{"op": "replace", "path": "/metadata/annotations", "value": {"owner": "live"}}]'
`,
		"traced/kustomization.yaml": "resources: [../live]\nbuildMetadata: [originAnnotations]\n",
	})
	program := sluice(t)
	for _, overlay := range []string{"base", "live", "traced"} {
		want, stderr, err := in(directory, nil, tool(t, "KUSTOMIZE", "kustomize"), "build", overlay)
		if err != nil {
			t.Fatalf("kustomize build %s: %v: %s", overlay, err, stderr)
		}
		if got, stderr, err := in(directory, nil, program, "inject", "--quiet", "-k", overlay); err != nil || got != want {
			t.Errorf("%s: %v: %s\n%s\nwant:\n%s", overlay, err, stderr, got, want)
		}
	}
}
