package access

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// configured returns a client with the given properties, one per line.
func configured(properties string) Client {
	return Client{Setting: func(name string) string {
		for line := range strings.Lines(properties) {
			if value, ok := strings.CutPrefix(strings.TrimSpace(line), name+"="); ok {
				return value
			}
		}
		return ""
	}}
}

// A test in test/servers verifies these requirements against real brokers.
func TestClientNeeds(t *testing.T) {
	const mirrorMaker = "clusters=A, B\nA->B.enabled=true\nemit.heartbeats.enabled=false\nemit.checkpoints.enabled=false\n"
	const quiet = mirrorMaker + "sync.topic.acls.enabled=false\nsync.topic.configs.enabled=false\n"
	own := func(topic string) string {
		return strings.ReplaceAll("Read %, Write %, Create %, ", "%", "topic "+topic)
	}
	worker := "Read group A-mm2, " + own("mm2-configs.A.internal") + own("mm2-offsets.A.internal") + own("mm2-status.A.internal")
	for _, test := range []struct {
		name, properties, cluster string
		reads, writes, groups     []string
		want                      string
	}{
		{name: "a producer", writes: []string{"t"}, want: "Write topic t"},
		{name: "a transactional producer", properties: "transactional.id=tx", reads: []string{"in"}, writes: []string{"t"}, groups: []string{"g"}, want: "Read topic in, Write topic t, Write transactional-id tx, Read group g"},
		{name: "a consumer", properties: "group.id=g\ntransactional.id=tx", reads: []string{"t"}, want: "Read topic t, Read group g"},
		{name: "a client without topics", properties: "group.id=g", want: ErrNoTopic.Error()},
		{name: "Streams", properties: "application.id=a", reads: []string{"in"}, want: "Read topic in, Read group a, Read topics a-*, Write topics a-*, Create topics a-*, Delete topics a-*"},
		{name: "a worker", properties: "group.id=g\nconfig.storage.topic=c\noffset.storage.topic=o\nstatus.storage.topic=s", want: "Read topic c, Write topic c, Read topic o, Write topic o, Read topic s, Write topic s, Read group g"},
		{name: "MirrorMaker without an alias", properties: mirrorMaker, want: "MirrorMaker needs different permissions in each cluster; select one of A, B"},
		{name: "MirrorMaker at the source", properties: quiet + "topics=x,y.*", cluster: "A", want: "Read topic x, Read topics y*, " + own("mm2-offset-syncs.B.internal") + "Describe all groups"},
		{name: "with all topics", properties: mirrorMaker, cluster: "A", want: "Read all topics, DescribeConfigs all topics, Describe the cluster, " + own("mm2-offset-syncs.B.internal") + "Describe all groups"},
		{name: "with explicit topics", properties: quiet + "topics=x|y", cluster: "A", reads: []string{"x", "y"}, groups: []string{"g"}, want: "Read topic x, Read topic y, " + own("mm2-offset-syncs.B.internal") + "Describe group g"},
		{name: "with an unsupported topic regex", properties: mirrorMaker + "A->B.topics=x|y", cluster: "A", want: "cannot determine which topics match A->B.topics: x|y"},
		{name: "MirrorMaker at the target", properties: quiet, cluster: "B", want: worker + "Alter topics A.*, Write topics A.*, Create topics A.*"},
		{name: "with the identity replication policy", properties: quiet + "replication.policy.class=x.IdentityReplicationPolicy\ntopics=x", cluster: "B", want: worker + "Alter topic x, Write topic x, Create topic x"},
		{name: "with a custom replication policy", properties: quiet + "replication.policy.class=Own", cluster: "B", want: "cannot determine how Own names replicated topics"},
		{name: "with offset syncs at the target", properties: quiet + "topics=x\noffset-syncs.topic.location=target\nreplication.policy.separator=_", cluster: "B",
			want: worker + "Alter topic A_x, Write topic A_x, Create topic A_x, " + own("mm2-offset-syncs_A_internal")},
	} {
		t.Run(test.name, func(t *testing.T) {
			client := configured(test.properties)
			client.Cluster, client.Reads, client.Writes, client.Groups = test.cluster, test.reads, test.writes, test.groups
			needs, err := client.Needs()
			var words []string
			for _, need := range needs {
				words = append(words, need.String())
			}
			got := strings.Join(words, ", ")
			if err != nil {
				got = err.Error()
			}
			if got != strings.TrimSuffix(test.want, ", ") {
				t.Errorf("got\n%s\nwant\n%s", got, test.want)
			}
		})
	}
}

// A requirement on a prefix fails if any name with that prefix is denied.
func TestPrefixRequirementCoversEveryName(t *testing.T) {
	x := New([]Binding{
		allow("User:a", Read, Topic, "shop-").prefixed(),
		allow("User:b", Read, Topic, "*"),
		allow("User:b", Read, Topic, "shop-secret").denied(),
		allow("User:c", Read, Topic, "shop-open"),
	}, Config{})
	need := Requirement{Read, Pattern{Topic, "shop-", true}}
	for principal, want := range map[string]string{"User:a": "true topics shop-*", "User:b": "false topic shop-secret", "User:c": "false "} {
		decision, by := x.Answer(Requester{Principal: principal}, need), ""
		if decision.By != nil {
			by = decision.By.Pattern.String()
		}
		if got := fmt.Sprint(decision.Allowed, " ", by); got != want {
			t.Errorf("%s: got %s, want %s", principal, got, want)
		}
		add, remove := x.Remedy(Requester{Principal: principal}, []Requirement{need})
		kept := slices.DeleteFunc(slices.Clone(x.Bindings()), func(b Binding) bool { return slices.Contains(remove, b) })
		if !New(append(kept, add...), Config{}).May(Requester{Principal: principal}, []Requirement{need}) {
			t.Errorf("%s: adding %v and removing %v is not enough", principal, add, remove)
		}
	}
	if x.Answer(Requester{Principal: "User:b"}, Requirement{Read, Pattern{Resource: Topic, Name: Anything}}).Allowed {
		t.Error("all topics are allowed although one is denied")
	}
}
