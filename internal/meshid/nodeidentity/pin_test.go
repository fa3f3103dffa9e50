package nodeidentity_test

import (
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
)

func meshConfig(t *testing.T, name string) *document.Node {
	return documenttest.Parse(t, `{apiVersion: v1, kind: ConfigMap, metadata: {name: `+name+`, namespace: istio-system}, data: {mesh: "`+withHBONE+`"}}`)
}

const withHBONE = "{trustDomain: east.example, defaultConfig: {proxyMetadata: {ISTIO_META_ENABLE_HBONE: 'true'}}}"

func TestInjectGivesAmbientBrokersTheLabelOfTheirRevision(t *testing.T) {
	ambient := ambient.and(edits{"trustDomain: east.example", withHBONE})
	stable := edits{"{name: istio, ", "{name: istio-stable, "}
	for name, test := range map[string]struct {
		cluster *cluster
		want    string
	}{
		"default revision":        {newCluster(t, ambient), `{"app":"log","sidecar.istio.io/inject":"true"}`},
		"default and a canary":    {newCluster(t, ambient, meshConfig(t, "istio-canary")), `{"app":"log","sidecar.istio.io/inject":"true"}`},
		"one named revision":      {newCluster(t, ambient.and(stable)), `{"app":"log","istio.io/rev":"stable"}`},
		"several named revisions": {newCluster(t, ambient.and(stable), meshConfig(t, "istio-canary")), `{"app":"log"}`},
		"phase plaintext":         {newCluster(t, ambient.and(phase("plaintext"))), `{"app":"log","sidecar.istio.io/inject":"true"}`},
		"shadow mode":             {newCluster(t, ambient.and(edits{"builder: enforce", "builder: shadow"})), `{"app":"log"}`},
		"a blocking probe":        {newCluster(t, ambient.and(probe)), `{"app":"log"}`},
		"no request":              {newCluster(t, ambient.and(unasked)), `{"app":"log"}`},
		"an injected namespace":   {newCluster(t, nil), `{"app":"log"}`},
	} {
		root := test.cluster.statefulSet("log")
		test.cluster.review(pipeline.Request{Root: root, PinSidecar: true, SkipRules: true})
		if got := string(root.At("spec", "template", "metadata", "labels").AppendJSON(nil)); got != test.want {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
	}
}

func TestATemplateWithThePluginIsRepairedAfterItsNamespaceMovesToAmbient(t *testing.T) {
	root := newCluster(t, nil).statefulSet("log")
	newCluster(t, nil).review(pipeline.Request{Root: root, Istio: "1.31", PinSidecar: true, SkipRules: true})
	relabelled := newCluster(t, ambient.and(unasked))
	expect(t, found(relabelled.review(pipeline.Request{Root: root.Copy()}), pipeline.IdentityLossRule), "error: ...ambient mode")
	relabelled.review(pipeline.Request{Root: root, PinSidecar: true, SkipRules: true})
	expect(t, found(relabelled.review(pipeline.Request{Root: root}), pipeline.IdentityLossRule), "")
}
