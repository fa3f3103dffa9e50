package objects_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/workload"
)

// flowsOf describes each flow as "SOURCE>TARGET ACLS OFFSETS REST".
func flowsOf(sheets []facts.Sheet) (flows []string) {
	for _, sheet := range sheets {
		if v := factstest.Named(sheet); sheet.Subject == facts.Mirror {
			flows = append(flows, fmt.Sprintf("%s>%s acls=%s offsets=%s rest=%s", v["source"], v["target"], v["syncs_acls"], v["syncs_offsets"], v["internal_rest"]))
		}
	}
	return flows
}

func TestDedicatedMirrorMakerSync(t *testing.T) {
	const (
		flow    = "clusters=A,B;A->B.enabled=true;"
		start   = "connect-mirror-maker.sh /config/mm2.properties"
		offsets = "sync.group.offsets.enabled=true;"
		unread  = "> acls=unknown offsets=unknown rest=unknown"
	)
	for _, test := range []struct {
		name, image, script, file string
		want                      []string
	}{
		{"defaults", "", start, flow, []string{"A>B acls=yes offsets=no rest=no"}},
		{"global keys in any case", "", start, flow + "sync.topic.acls.enabled=False;sync.group.offsets.enabled=TRUE;dedicated.mode.enable.internal.rest=true", []string{"A>B acls=no offsets=yes rest=yes"}},
		{"a flow overrides them", "", start, flow + "B->A.enabled=true;sync.topic.acls.enabled=false;B->A.sync.topic.acls.enabled=true;A->B." + offsets,
			[]string{"A>B acls=no offsets=yes rest=no", "B>A acls=yes offsets=no rest=no"}},
		{"a cluster's prefix has no effect", "", start, flow + "A.sync.topic.acls.enabled=false;B." + offsets, []string{"A>B acls=yes offsets=no rest=no"}},
		{"no enabled flow", "", start, "clusters=A,B;A->B.enabled=false", nil},
		{"a negative interval", "", start, flow + offsets + "sync.topic.acls.interval.seconds=-1;emit.checkpoints.interval.seconds=-1", []string{"A>B acls=no offsets=no rest=no"}},
		{"no offset pairs", "", start, flow + offsets + "emit.offset-syncs.enabled=false", []string{"A>B acls=yes offsets=no rest=no"}},
		{"a config provider", "", start, flow + offsets + "sync.topic.acls.enabled=${env:ACLS}", []string{"A>B acls=unknown offsets=yes rest=no"}},
		{"a flow that may be enabled", "", start, "clusters=A,B;A->B.enabled=${env:ON};" + offsets, []string{"A>B acls=unknown offsets=yes rest=no"}},
		{"an old version", "mirror:2.13-2.6.0", start, flow + offsets + "dedicated.mode.enable.internal.rest=true", []string{"A>B acls=yes offsets=no rest=unsupported"}},
		{"a script writes the file", "", "cat > /tmp/mm2 <<EOF\nclusters=A,B\nA->B.enabled=true\nsync.topic.acls.enabled=false\nEOF\nexec connect-mirror-maker.sh /tmp/mm2", "", []string{"A>B acls=no offsets=no rest=no"}},
		{"a script appends unknown lines", "", "cp /config/mm2.properties /tmp/mm2; cat /secret/more >> /tmp/mm2; connect-mirror-maker.sh /tmp/mm2", flow + "sync.topic.acls.enabled=false", []string{unread}},
		{"a file in the image", "", "connect-mirror-maker.sh /opt/mm2.properties", "", []string{unread}},
		{"MirrorMaker 1", "", "kafka-mirror-maker.sh --consumer.config /c --producer.config /p", "", nil},
	} {
		t.Run(test.name, func(t *testing.T) {
			if test.image == "" {
				test.image = "apache/kafka:4.1.0"
			}
			state := factstest.Described(t, fmt.Sprintf("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: mm2, namespace: kafka}\ndata: {mm2.properties: %q}\n", strings.ReplaceAll(test.file, ";", "\n")))
			manifest := fmt.Sprintf(`apiVersion: apps/v1
kind: Deployment
metadata: {name: mirror, namespace: kafka}
spec:
  replicas: 2
  template:
    spec:
      volumes: [{name: config, configMap: {name: mm2}}]
      containers: [{name: mirror, image: %q, command: [sh, -c, %q], volumeMounts: [{name: config, mountPath: /config}]}]
`, test.image, test.script)
			w := workload.Recognise(t.Context(), factstest.Read(t, manifest).Root, "kafka", state)
			if got := flowsOf(policies.Facts(t.Context(), w, state)); !slices.Equal(got, test.want) {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}

func TestStrimziMirrorSync(t *testing.T) {
	const (
		older = "kind: KafkaMirrorMaker2\nspec: {replicas: 2, connectCluster: B, clusters: [{alias: A, bootstrapServers: 'a:1'}, {alias: B, bootstrapServers: 'b:1'}], mirrors: [{sourceCluster: A, targetCluster: B, %s}]}"
		newer = "kind: KafkaMirrorMaker2\nspec: {replicas: 2, target: {alias: B, bootstrapServers: 'b:1'}, mirrors: [{source: {alias: A, bootstrapServers: 'a:1'}, %s}]}"
		alone = "kind: KafkaConnector\nspec: {%s}"
		both  = `{config: {sync.topic.acls.enabled: false, sync.group.offsets.enabled: "true"}}`
	)
	for _, test := range []struct{ name, resource, spec, want string }{
		{"defaults", older, "sourceConnector: {}, checkpointConnector: {}", "A>B acls=yes offsets=no rest="},
		{"both settings", older, "sourceConnector: " + both + ", checkpointConnector: " + both, "A>B acls=no offsets=yes rest="},
		{"no checkpoint connector", newer, "sourceConnector: " + both, "A>B acls=no offsets=no rest="},
		{"both settings on the checkpoint connector", newer, "sourceConnector: {}, checkpointConnector: " + both, "A>B acls=yes offsets=yes rest="},
		{"only heartbeats", older, "heartbeatConnector: {}", "A>B acls= offsets= rest="},
		{"a config provider", newer, "sourceConnector: {config: {sync.topic.acls.enabled: '${env:X}'}}", "A>B acls=unknown offsets=no rest="},
		{"a source connector", alone, "class: org.apache.kafka.connect.mirror.MirrorSourceConnector, config: {source.cluster.alias: A}", "A>target acls=yes offsets= rest="},
		{"a checkpoint connector by its alias", alone, "class: MirrorCheckpoint", "source>target acls= offsets=no rest="},
		{"a disabled connector", alone, "class: MirrorSourceConnector, config: {enabled: false}", ""},
		{"another vendor's class", alone, "class: com.example.MirrorSourceConnector", ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			manifest := "apiVersion: kafka.strimzi.io/v1beta2\nmetadata: {name: m, namespace: kafka}\n" + fmt.Sprintf(test.resource, test.spec)
			if got := strings.Join(flowsOf(policies.ObjectFacts(t.Context(), factstest.Read(t, manifest).Root, "", factstest.Described(t, ""))), ";"); got != test.want {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}
