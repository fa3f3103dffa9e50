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
		rest    = "dedicated.mode.enable.internal.rest=true;"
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
		{"an old Bitnami image", "bitnami/kafka:3.4.1", start, flow + offsets + rest, []string{"A>B acls=yes offsets=yes rest=unsupported"}},
		{"Confluent 6.0 is Kafka 2.6", "confluentinc/cp-server:6.0.2", start, flow + offsets + rest, []string{"A>B acls=yes offsets=no rest=unsupported"}},
		{"Confluent 7.4 is Kafka 3.4", "confluentinc/cp-kafka:7.4.1", start, flow + offsets + rest, []string{"A>B acls=yes offsets=yes rest=unsupported"}},
		{"Confluent 7.5 is Kafka 3.5", "confluentinc/cp-kafka:7.5.0", start, flow + offsets + rest, []string{"A>B acls=yes offsets=yes rest=yes"}},
		{"Confluent's Connect image", "confluentinc/cp-kafka-connect:7.2.2", start, flow + offsets + rest, []string{"A>B acls=yes offsets=yes rest=unsupported"}},
		{"a moving tag", "apache/kafka:latest", start, flow + offsets + rest, []string{"A>B acls=yes offsets=unknown rest=unknown-version"}},
		{"an image with its own version", "example.com/mirror:5.0.0", start, flow + offsets + rest, []string{"A>B acls=yes offsets=unknown rest=unknown-version"}},
		{"defaults in any version", "example.com/mirror:5.0.0", start, flow, []string{"A>B acls=yes offsets=no rest=no"}},
		{"a flow enabled in upper case", "", start, "clusters=A,B;A->B.enabled=TRUE;emit.heartbeats.enabled=false", []string{"A>B acls=yes offsets=no rest=no"}},
		{"all flows enabled", "", start, "clusters=A,B;enabled=true;B->A.enabled=false", []string{"A>B acls=yes offsets=no rest=no"}},
		{"all flows enabled, but one has heartbeats", "", start, "clusters=A,B;enabled=true;emit.heartbeats.enabled=false;B->A.emit.heartbeats.enabled=true", []string{"B>A acls=yes offsets=no rest=no"}},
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
		{"a paused checkpoint connector", alone, "class: MirrorCheckpoint, state: paused, config: {sync.group.offsets.enabled: true}", "source>target acls= offsets=no rest="},
		{"a disabled source connector", newer, "sourceConnector: {config: {enabled: false}}", ""},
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

func TestStrimziOffsetSyncNeeds(t *testing.T) {
	const (
		on       = "sync.group.offsets.enabled: true, "
		location = "offset-syncs.topic.location: "
		identity = "replication.policy.class: org.apache.kafka.connect.mirror.IdentityReplicationPolicy"
		resume   = "no: set the checkpoint connector's state to running"
	)
	shapes := map[string]string{
		"v1beta2": "connectCluster: B, clusters: [{alias: A, bootstrapServers: 'a:1'}, {alias: B, bootstrapServers: 'b:1'}], mirrors: [{sourceCluster: A, targetCluster: B",
		"v1":      "target: {alias: B, bootstrapServers: 'b:1'}, mirrors: [{source: {alias: A, bootstrapServers: 'a:1'}",
	}
	for _, test := range []struct{ name, source, checkpoint, want string }{
		{"location on the source connector", "config: {" + location + "target}", "config: {" + on + "}", `no: set offset-syncs.topic.location to "target" on checkpointConnector`},
		{"location on the checkpoint connector", "", "config: {" + on + location + "target}", `no: set offset-syncs.topic.location to "source" on checkpointConnector`},
		{"location on both", "config: {" + location + "target}", "config: {" + on + location + "target}", "yes: "},
		{"the default location", "config: {" + location + "source}", "config: {" + on + "}", "yes: "},
		{"a variable on one", "config: {" + location + "'${env:AT}'}", "config: {" + on + "}", "unknown: make sure that offset-syncs.topic.location"},
		{"the same variable", "config: {" + location + "'${env:AT}'}", "config: {" + on + location + "'${env:AT}'}", "yes: "},
		{"policy on one", "config: {" + identity + "}", "config: {" + on + "}", "no: set replication.policy.class"},
		{"policy on both", "config: {" + identity + "}", "config: {" + on + identity + "}", "yes: "},
		{"a custom policy on one", "config: {replication.policy.class: com.example.Policy}", "config: {" + on + "}", "unknown: make sure that replication.policy.class"},
		{"separator on one", "config: {replication.policy.separator: _}", "config: {" + on + "}", `no: set replication.policy.separator to "_"`},
		{"an empty separator on one", "config: {replication.policy.separator: ''}", "config: {" + on + "}", `no: set replication.policy.separator to ""`},
		{"no offset pairs", "config: {emit.offset-syncs.enabled: false}", "config: {" + on + "}", "no: set emit.offset-syncs.enabled"},
		{"stopped", "", "state: stopped, config: {" + on + "}", resume},
		{"paused", "state: running", "state: paused, config: {" + on + "}", resume},
		{"the deprecated pause", "", "pause: true, config: {" + on + "}", resume},
		{"state overrides pause", "", "pause: true, state: running, config: {" + on + "}", "yes: "},
		{"both are stopped", "state: stopped", "state: stopped, config: {" + on + "}", "yes: "},
		{"disabled", "", "config: {" + on + "enabled: false}", "no: set enabled to true"},
	} {
		for version, shape := range shapes {
			t.Run(test.name+" in "+version, func(t *testing.T) {
				manifest := fmt.Sprintf("apiVersion: kafka.strimzi.io/%s\nkind: KafkaMirrorMaker2\nmetadata: {name: m, namespace: kafka}\nspec: {%s, sourceConnector: {%s}, checkpointConnector: {%s}}]}",
					version, shape, test.source, test.checkpoint)
				got := ""
				for _, sheet := range policies.ObjectFacts(t.Context(), factstest.Read(t, manifest).Root, "", factstest.Described(t, "")) {
					if v := factstest.Named(sheet); sheet.Subject == facts.Mirror {
						got = fmt.Sprintf("%s: %s", v["syncs_offsets"], v["offsets_need"])
					}
				}
				if !strings.HasPrefix(got, test.want) {
					t.Errorf("got %q, want %q", got, test.want)
				}
			})
		}
	}
}
