package nodeidentity_test

import (
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/settings"
)

const (
	skipped     = "identity/requested-but-skipped"
	trustDomain = "identity/trust-domain-mismatch"
	superUser   = "identity/node-not-super-user"
)

func TestLosingAListenerThatSiblingsHaveIsDenied(t *testing.T) {
	for name, test := range map[string]struct {
		change edits
		loss   string
	}{
		"ambient":            {ambient, "APPS:9092, QUORUM:9093, which pod log-0 has...ambient mode"},
		"probe":              {probe, "principal-builder/probe"},
		"one port excluded":  {excluded, "on QUORUM:9093, which...excludeInboundPorts"},
		"port not served":    {edits{", {name: tcp-b, port: 9093}", ""}, "principal-builder/no-service"},
		"port not in use":    {edits{"ports: [9092, 9093]", "ports: [9092]"}, "principal-builder/no-filter"},
		"port changed":       {edits{"APPS://:9092", "APPS://:9095"}, "on APPS:9092, which"},
		"default account":    {edits{"serviceAccountName: log,", ""}, "principal-builder/default-account"},
		"request removed":    {unasked, "no annotation or setting enables"},
		"shadow mode":        {annotated("sluice.dev/principal-builder: shadow"), "not enforced...shadow"},
		"wrong trust domain": {edits{"identity: {", "identity: {trustDomain: cluster.local, "}, "trust domain is east.example"},
		"phase moving":       {probe.and(phase("moving")), "principal-builder/probe"},
		"rule turned off":    {probe.and(edits{"{identity: {", `{actions: {default: "off"}, identity: {`}), "principal-builder/probe"},
		"unknown image":      {edits{"name: kafka,", "name: main,", "apache/kafka:4.1.0", "example/base:1", "KAFKA_", "X_"}, "does not recognize"},

		"no change":        {},
		"phase plaintext":  {change: phase("plaintext")},
		"override":         {change: probe.and(annotated(`sluice.dev/allow-identity-loss: "true"`))},
		"listener removed": {change: edits{",QUORUM://:9093", "", "broker,controller", "broker"}},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, test.change, newCluster(t, nil).pod("log-0"))
			for _, result := range []pipeline.Result{c.createPod("log-1"), c.updateStatefulSet("log")} {
				expect(t, result.IdentityLoss, test.loss)
				if result.DeniedForIdentity != (test.loss != "") {
					t.Errorf("%s: denied is %t", result.Object, result.DeniedForIdentity)
				}
			}
			expect(t, c.createPod("other-0").IdentityLoss, "")
		})
	}
}

func TestANodeWithoutSiblingsIsDeniedOnlyInPhaseMovedOrWithoutItsSidecar(t *testing.T) {
	plugin := edits{"env: [", "env: [{name: KAFKA_LISTENER_NAME_APPS_SSL_ENGINE_FACTORY_CLASS, value: dev.sluice.kafka.MeshIdentitySslEngineFactory},"}
	for name, test := range map[string]struct {
		change edits
		loss   string
	}{
		"moved, ambient":            {ambient.and(phase("moved")), "phase moved...ambient mode"},
		"moved, probe":              {probe.and(phase("moved")), "phase moved...principal-builder/probe"},
		"moved, injector failed":    {phase("moved").and(edits{sidecar, " "}), "did not inject"},
		"plugin, ambient":           {plugin.and(ambient).and(unasked), "depends on the mesh identity plugin: no sidecar"},
		"plugin, sidecar":           {change: plugin},
		"moved, one listener left":  {change: excluded.and(phase("moved"))},
		"moved, not requested":      {change: phase("moved").and(unasked)},
		"moved, own authentication": {change: phase("moved").and(edits{":PLAINTEXT", ":SASL_SSL"})},
		"moving":                    {change: probe.and(phase("moving"))},
		"no phase":                  {change: ambient},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, test.change)
			expect(t, c.createPod("log-0").IdentityLoss, test.loss)
			if c.updateStatefulSet("log").DeniedForIdentity {
				t.Error("a template is denied although no running pod is at risk")
			}
		})
	}
}

func TestEachStepOfTheMigrationIsAdmitted(t *testing.T) {
	steps := []edits{unasked, phase("plaintext"), phase("moving"), phase("moved"), phase("moving"), phase("plaintext"), unasked}
	for i, step := range steps[1:] {
		old := newCluster(t, steps[i]).pod("log-0")
		c := newCluster(t, step, old, newCluster(t, step).pod("log-2"))
		for _, result := range []pipeline.Result{c.createPod("log-1"), c.updateStatefulSet("log"), c.review(pipeline.Request{Root: old, SkipMutators: true})} {
			expect(t, found(result, pipeline.IdentityLossRule), "")
		}
	}
}

func TestAFailedLookupWarnsAndDoesNotDeny(t *testing.T) {
	sibling := newCluster(t, nil).pod("log-0")
	noPods := newCluster(t, probe)
	noPods.around = &forbiddenPods{Surroundings: noPods.around}
	noNamespace := newCluster(t, edits{"kind: Namespace", "kind: Other"}, sibling)
	noConfigMap := newCluster(t, edits{`value: "User:admin"`, "valueFrom: {configMapKeyRef: {name: users, key: super}}"}, sibling)
	for _, result := range []pipeline.Result{noPods.createPod("log-1"), noNamespace.createPod("log-1"), noConfigMap.updateStatefulSet("log")} {
		expect(t, found(result, pipeline.IdentityLossRule), "warning: ...could not be")
		expect(t, result.IdentityLoss, "")
	}
}

func TestPodsAreNotListedWithoutMeshIdentity(t *testing.T) {
	c := newCluster(t, unasked.and(edits{"ports: [9092, 9093], ", ""}))
	pods := &forbiddenPods{Surroundings: c.around}
	c.around = pods
	if c.createPod("log-0"); pods.lists > 0 {
		t.Errorf("%d lists", pods.lists)
	}
}

func TestATemplateIsNotDeniedOnAGuessAboutTheInjector(t *testing.T) {
	for _, change := range []edits{{"istio-injection: enabled", "a: b"}, {`"tag": "1.31.0"`, `"tag": "1.27.0"`}} {
		result := newCluster(t, change, newCluster(t, nil).pod("log-0")).updateStatefulSet("log")
		if expect(t, found(result, pipeline.IdentityLossRule), "error: the node would lose"); result.DeniedForIdentity {
			t.Errorf("denied after %q", change)
		}
	}
}

func TestSkippedIdentityIsAFinding(t *testing.T) {
	noSettings := edits{`ports: [9092, 9093], image: "sluice:1"`, ""}
	for _, test := range []struct {
		change      edits
		istio, want string
	}{
		{nil, "", ""},
		{nil, "1.31", ""},
		{phase("plaintext"), "", ""},
		{edits{`, image: "sluice:1"`, ""}, "", ""},
		{nil, "1.28", "error: ...proxy-version"},
		{ambient, "", "error: ...ambient"},
		{excluded, "", "error: ...QUORUM"},
		{excluded.and(phase("moving")), "", "warning: ...QUORUM"},
		{edits{"APPS://", "EXTRA://:9095,APPS://", "APPS:PLAIN", "EXTRA:PLAINTEXT,APPS:PLAIN"}, "", "warning: ...no-filter"},
		{edits{"[9092, 9093]", "[9000]"}, "1.31", "error: ...no-filter"},
		{edits{"selector: {app: log}", "selector: {app: other}"}, "", "error: ...no-service"},
		{noSettings, "", "info: ...unknown"},
		{noSettings.and(probe), "", "error: ...probe"},
	} {
		c := newCluster(t, test.change)
		expect(t, found(c.review(pipeline.Request{Root: c.statefulSet("log"), Istio: test.istio}), skipped), test.want)
	}
}

func TestTheTrustDomainComesFromTheMesh(t *testing.T) {
	hidden, setting := edits{"name: istio,", "name: other,"}, edits{"identity: {", "identity: {trustDomain: west.example, "}
	for want, change := range map[string]edits{
		"east.example":  nil,
		"cluster.local": hidden,
		"west.example":  hidden.and(setting),
		"proxy.example": {"restartPolicy:", "env: [{name: TRUST_DOMAIN, value: proxy.example}], restartPolicy:"},
	} {
		expect(t, string(newCluster(t, change).pod("log-0").AppendJSON(nil)), "User:admin;User:spiffe://"+want+"/ns/data/sa/log")
	}
	expect(t, found(newCluster(t, setting).updateStatefulSet("log"), trustDomain), "error: ...west.example...east.example")
	running := newCluster(t, hidden).pod("log-0")
	expect(t, found(newCluster(t, nil).review(pipeline.Request{Root: running, SkipMutators: true}), trustDomain), "error: ...cluster.local...east.example")
}

func TestAPoolUnderAnotherServiceAccountIsFound(t *testing.T) {
	pool := edits{"serviceAccountName: log", "serviceAccountName: extra", "broker,controller", "broker", ",QUORUM://:9093", ""}
	users := edits{"User:admin", "User:spiffe://east.example/ns/data/sa/log; User:spiffe://east.example/ns/data/sa/extra"}
	for name, test := range map[string]struct {
		main, pool edits
		want       string
	}{
		"not listed":         {nil, pool, "error: ...sa/extra is not in super.users of...StatefulSet log"},
		"bootstrap address":  {nil, pool.and(edits{"QUORUM_VOTERS", "QUORUM_BOOTSTRAP_SERVERS", "0@log-0.log.data.svc", "log"}), "sa/extra is not in"},
		"listed on one side": {users, pool, "error: ...sa/log is not in super.users of...StatefulSet pool"},
		"listed on both":     {users, pool.and(users), ""},
		"same account":       {nil, pool[2:], ""},
		"another cluster":    {nil, pool.and(edits{"log-0.log", "other-0.other"}), ""},
		"no authorizer":      {edits{"KAFKA_AUTH", "X"}, pool.and(edits{"KAFKA_AUTH", "X"}), ""},
	} {
		t.Run(name, func(t *testing.T) {
			main := newCluster(t, test.main)
			expect(t, found(newCluster(t, test.pool, main.statefulSet("log")).updateStatefulSet("pool"), superUser), test.want)
			expect(t, found(newCluster(t, test.pool, main.pod("log-0")).createPod("pool-0"), superUser), test.want)
		})
	}
	renamed := newCluster(t, pool[:2], newCluster(t, nil).pod("log-0"))
	expect(t, found(renamed.updateStatefulSet("log"), superUser), "sa/extra is not in super.users of a pod of StatefulSet log")
}

func TestAStrimziResourceThatNamesThePluginNeedsASidecarAndTheMeshsTrustDomain(t *testing.T) {
	const kafka = `{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: log, namespace: data}, spec: {kafka: {
  config: {sluice.identity.trust.domains: east.example}, listeners: [{name: mesh, port: 9092, type: internal, tls: true,
  authentication: {type: custom, listenerConfig: {ssl.engine.factory.class: dev.sluice.kafka.MeshIdentitySslEngineFactory}}}]}}}`
	pool := documenttest.Parse(t, `{apiVersion: kafka.strimzi.io/v1, kind: KafkaNodePool, metadata: {name: a, namespace: data, labels: {strimzi.io/cluster: log}},
  spec: {roles: [broker], template: {pod: {metadata: {labels: {sidecar.istio.io/inject: "true"}}}}}}`)
	check := func(c *cluster, text, rule string) string {
		return found(c.review(pipeline.Request{Root: documenttest.Parse(t, text), SkipMutators: true}), rule)
	}
	expect(t, check(newCluster(t, nil), kafka, pipeline.IdentityLossRule), "")
	expect(t, check(newCluster(t, ambient), kafka, pipeline.IdentityLossRule), "error: ...ambient mode")
	expect(t, check(newCluster(t, ambient, pool), kafka, pipeline.IdentityLossRule), "")
	expect(t, check(newCluster(t, nil), strings.Replace(kafka, "east.example", "cluster.local", 1), trustDomain), "error: ")
}

// The phase annotation is on one node pool only, so the config has to show the way back.
func TestAnOperatorsBrokerMigratesBackWithoutThePhaseAnnotation(t *testing.T) {
	const pod = `{apiVersion: v1, kind: Pod, metadata: {name: log-a-0, namespace: data, labels: {strimzi.io/cluster: log LABELS},
  ownerReferences: [{kind: StrimziPodSet, name: log-a, controller: true}]}, spec: {` + sidecar + ` volumes: [{name: config, configMap: {name: config}}],
  containers: [{name: kafka, image: "strimzi/kafka:1.2.0-kafka-4.2.0", command: [/opt/kafka/kafka_run.sh], volumeMounts: [{name: config, mountPath: /opt/kafka/custom-config/}]}]}}`
	sibling := documenttest.Parse(t, strings.NewReplacer("LABELS", ", sluice.dev/identity-9092: mesh", "log-a-0", "log-a-1").Replace(pod))
	for users, loss := range map[string]string{
		"User:ANONYMOUS": "", `User:admin\nsluice.identity.trust.domains=east.example`: "", "User:admin": "would lose mesh identity on 9092",
	} {
		config := documenttest.Parse(t, `{apiVersion: v1, kind: ConfigMap, metadata: {name: config, namespace: data}, data: {server.config:
  "process.roles=broker\nlisteners=MESH://:9092\nlistener.security.protocol.map=MESH:PLAINTEXT\nauthorizer.class.name=a.B\nsuper.users=`+users+`"}}`)
		request := pipeline.Request{Root: documenttest.Parse(t, strings.Replace(pod, "LABELS", "", 1)), SkipMutators: true, Creating: true}
		result := newCluster(t, nil, sibling, config).review(request)
		expect(t, result.IdentityLoss, loss)
		if strings.Contains(users, "trust.domains") {
			expect(t, found(result, skipped), "")
		}
	}
}

// The webhook had assumeProxy, and the export is checked without settings.
func TestAnExportOfPodsWithIdentityIsNotJudgedByOtherSettings(t *testing.T) {
	untagged := edits{"proxyv2:1.31.0", "proxyv2:nightly", `"tag": "1.31.0"`, `"tag": "nightly"`}
	pod := newCluster(t, untagged.and(edits{"identity: {", "identity: {assumeProxy: true, ", "OWNER", "uid: '7', OWNER"})).pod("log-0")
	c := newCluster(t, untagged, pod)
	c.settings = settings.Default()
	for _, root := range []*document.Node{pod.Copy(), c.statefulSet("log")} {
		result := c.review(pipeline.Request{Root: root})
		if problem := result.IdentityLoss + found(result, skipped); strings.Contains(problem, "proxy-version") {
			t.Errorf("%s: %s", result.Object, problem)
		}
	}
}

func TestAPinnedPluginIsReportedWhenKafkaIsUpgraded(t *testing.T) {
	counting := edits{"identity: {", "identity: {clients: true, "}
	injected := newCluster(t, counting).statefulSet("log")
	newCluster(t, counting).review(pipeline.Request{Root: injected, Istio: "1.31", SkipRules: true})
	for _, test := range []struct{ kafka, sluice, want string }{
		{"4.4.0", "sluice:2", "warning: ...pins plugin version 1...current version is 2"},
		{"4.4.0", "mirror/sluice:1", ""},
		{"4.3.1", "sluice:2", ""},
	} {
		upgraded := documenttest.Parse(t, strings.Replace(string(injected.AppendJSON(nil)), "4.1.0", test.kafka, 1))
		expect(t, found(newCluster(t, edits{"sluice:1", test.sluice}).review(pipeline.Request{Root: upgraded}), "identity/plugin-pinned"), test.want)
	}
}
