package learn

import (
	"fmt"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/access"
)

// logOf writes Kafka's line for each entry of the form "USER OPERATION TYPE:NAME REQUEST [RULE]".
func logOf(entries ...string) string {
	var log strings.Builder
	for _, entry := range entries {
		f := append(strings.Fields(entry), "DefaultAllow")
		result := "Allowed"
		if f[4] == "DefaultDeny" {
			result = "Denied"
		}
		fmt.Fprintf(&log, "Principal = User:%s is %s operation = %s from host = 127.0.0.6 on resource = %s for request = %s with resourceRefCount = 1 based on rule %s\n",
			f[0], result, f[1], strings.Replace(f[2], ":", ":LITERAL:", 1), f[3], f[4])
	}
	return log.String()
}

// learned returns the ACLs and notes for a log. Notes that mean an incomplete result start with "!".
func learned(t *testing.T, options Options, log string) (acls []access.Binding, notes string) {
	t.Helper()
	l := New(options)
	if err := l.Read("log", strings.NewReader(log)); err != nil {
		t.Fatal(err)
	}
	acls, all, err := l.Result()
	var text strings.Builder
	for _, note := range all {
		if note.Incomplete {
			text.WriteString("!")
		}
		fmt.Fprintln(&text, note.Text)
	}
	if err != nil {
		fmt.Fprintln(&text, err)
	}
	return acls, text.String()
}

// A test in test/servers learns from a real broker and enforces the result.
func TestLearnsLeastPrivilege(t *testing.T) {
	const cluster, writes, written = "Cluster:kafka-cluster", "a WRITE Topic:t Produce", "User:a may Write topic t"
	const deny = "Principal = User:a is Denied operation = READ from host = ::1 on resource = Topic:LITERAL:x for request = Fetch with resourceRefCount = 1 based on rule " +
		"MatchingAcl(acl=StandardAcl[resourceType=TOPIC, resourceName=x, patternType=LITERAL, principal=User:a, host=*, operation=READ, permissionType=DENY])\n"
	for _, test := range []struct {
		name    string
		options Options
		log     string
		acls    string
		note    string
	}{
		{name: "a producer", log: logOf("a IDEMPOTENT_WRITE "+cluster+" InitProducerId", "a WRITE Topic:hardcode InitProducerId", "a DESCRIBE Topic:t Metadata", writes), acls: written},
		{name: "an idle producer", log: logOf("a IDEMPOTENT_WRITE " + cluster + " InitProducerId"), acls: "User:a may IdempotentWrite the cluster", note: "wrote nothing"},
		{
			name: "a consumer after a leader change", acls: "User:a may Read group g", note: "read no topic",
			log: logOf("a DESCRIBE Group:g FindCoordinator", "a READ Group:g JoinGroup", "a CLUSTER_ACTION "+cluster+" OffsetForLeaderEpoch"),
		},
		{name: "a consumer whose start is not logged", log: logOf("a READ Topic:t Fetch"), acls: "User:a may Read topic t", note: "without a group"},
		{name: "a lag monitor", log: logOf("a DESCRIBE Topic:t ListOffsets", "a DESCRIBE Group:g OffsetFetch"), acls: "User:a may Describe topic t User:a may Describe group g"},
		{name: "listings", log: logOf(writes, "a DESCRIBE Topic:x Metadata", "a DESCRIBE Group:g ListGroups", "a DESCRIBE TransactionalId:i ListTransactions"), acls: written, note: "saw topic x only in Metadata"},
		{name: "a lookup on request", options: Options{Lookups: true}, log: logOf("a DESCRIBE Topic:x Metadata"), acls: "User:a may Describe topic x"},
		{name: "a lookup that the plugin saw", log: logOf("a DESCRIBE Topic:x Metadata FirstUse"), acls: "User:a may Describe topic x"},
		{
			name: "authorized operations", acls: written,
			log: logOf(writes, "a DELETE Topic:t Metadata", "a CLUSTER_ACTION "+cluster+" DescribeCluster", "a DELETE Group:g DescribeGroups") + "[x] TRACE " + logOf("a CREATE Topic:t Metadata"),
		},
		{
			name: "a partition grant", options: Options{Prefixes: []access.Pattern{{Resource: access.Topic, Name: "t", Prefixed: true}}}, acls: "User:a may Write partition t#3",
			log: logOf("a WRITE Topic:t#3 ListOffsets PartitionGrant", "a WRITE Topic:t#3 Produce FirstUse"),
		},
		{
			name: "a denial on another partition", options: Options{Denied: true}, acls: written + " User:a may Write partition t#3", note: "gets Write on the whole topic",
			log: logOf("a WRITE Topic:t#3 Produce", writes+" DefaultDeny"),
		},
		{name: "a topic that is called TRACE", log: logOf("a WRITE Topic:TRACE Produce"), acls: "User:a may Write topic TRACE"},
		{name: "a created topic", log: logOf("a CREATE "+cluster+" CreateTopics", "a DESCRIBE_CONFIGS Topic:n CreateTopics"), acls: "User:a may Create topic n"},
		{name: "a topic that it could not create", log: logOf(writes, "a DESCRIBE_CONFIGS Topic:n CreateTopics"), acls: written},
		{name: "an unnamed created topic", log: logOf(writes, "a CREATE "+cluster+" Metadata"), acls: written, note: "!User:a tried to create topics"},
		{name: "an unnamed deleted topic", log: logOf(writes, "a DELETE "+cluster+" DeleteTopics"), acls: written, note: "!User:a deleted topics"},
		{name: "a broker", log: logOf(writes, "b READ Topic:t Fetch", "b CLUSTER_ACTION "+cluster+" BrokerHeartbeat"), acls: written, note: "skipped User:b: brokers"},
		{name: "super users", options: Options{SuperUsers: []string{"User:c"}}, log: logOf(writes, "b READ Topic:t Fetch SuperUser", "c READ Topic:t Fetch"), acls: written, note: "skipped User:b, User:c: super"},
		{name: "only anonymous clients", log: logOf("ANONYMOUS READ Topic:t Fetch"), note: "no client that needs an ACL"},
		{name: "a denial", log: logOf(writes, "a READ Topic:x Fetch DefaultDeny"), acls: written, note: "was denied Read on topic x; to grant"},
		{name: "a denial that was fixed", log: logOf(writes+" DefaultDeny", writes), acls: written},
		{name: "a denial on request", options: Options{Denied: true}, log: logOf(writes + " DefaultDeny"), acls: written, note: "!the logs have only denials"},
		{name: "a denied node", options: Options{Denied: true}, log: logOf(writes, "b CLUSTER_ACTION "+cluster+" Fetch DefaultDeny"), acls: written, note: "super.users"},
		{name: "a Deny ACL", options: Options{Denied: true}, log: logOf(writes) + deny, acls: written, note: "by a Deny ACL"},
		{name: "a group called *", log: logOf(writes, "a READ Group:* JoinGroup"), acls: written, note: "!log:2: no ACL is written"},
		{name: "ZooKeeper mode", log: "Principal = User:a is Allowed Operation = Write from host = ::1 on resource = Topic:LITERAL:t for request = PRODUCE with resourceRefCount = 1", acls: written},
		{name: "JSON", log: `{"level":"DEBUG","message":"` + strings.TrimSpace(logOf(`O=A\\,B WRITE Topic:t Produce`)) + `"}`, acls: `User:O=A\,B may Write topic t`},
		{name: "JSON at TRACE", log: logOf(writes) + `{"message":"` + strings.TrimSpace(logOf("a CREATE Topic:t Metadata")) + `","level":"TRACE"}`, acls: written},
		{name: "two decisions in a line", log: logOf(writes) + strings.Replace(logOf(writes, writes), "\n", " ", 1), acls: written, note: "!log:2: cannot read"},
		{name: "a long line", log: logOf(writes) + strings.Repeat("x", 70<<10), acls: written, note: "!log:2: only the first 64 KiB"},
		{name: "the plugin's limit", log: logOf(writes) + "WARN " + pluginGap + ": limit", acls: written, note: "!log:2: the broker plugin"},
		{name: "a UUID", log: logOf("a READ Group:ui-0b9c6f3e-51aa-4c0e-9d55-7d1e8a2f4b60 JoinGroup"), acls: "User:a may Read group ui-0b9c6f3e-51aa-4c0e-9d55-7d1e8a2f4b60", note: "--prefix group:ui-\n"},
		{name: "a version is no series", log: logOf("a WRITE Topic:orders-2 Produce"), acls: "User:a may Write topic orders-2"},
		{
			name: "prefixes", options: Options{Prefixes: []access.Pattern{{Resource: access.Group, Name: "u", Prefixed: true}, {Resource: access.Group, Name: "ui-", Prefixed: true}}},
			log: logOf("a READ Group:ui-1 JoinGroup", "a READ Topic:ui-1 Fetch"), acls: "User:a may Read topic ui-1 User:a may Read groups ui-*",
		},
	} {
		acls, notes := learned(t, test.options, test.log)
		if got := strings.Trim(fmt.Sprint(acls), "[]"); got != test.acls || !strings.Contains(notes, test.note) || test.note == "" && notes != "" {
			t.Errorf("%s: got %q with the notes\n%s\nwant %q with %q", test.name, got, notes, test.acls, test.note)
		}
	}
}

func TestOneClientCannotCrowdOutOthers(t *testing.T) {
	var entries []string
	for i := range maxPerPrincipal + 1 {
		entries = append(entries, fmt.Sprintf("a DESCRIBE Group:job-%d OffsetFetch", i))
	}
	log := logOf(append(entries, "b DESCRIBE Group:g OffsetFetch")...)
	acls, notes := learned(t, Options{}, log)
	if len(acls) != maxPerPrincipal+1 || acls[0].Principal != "User:b" || !strings.Contains(notes, "!permissions were left out") || !strings.Contains(notes, "--prefix group:job-") {
		t.Errorf("%d ACLs, with the notes\n%s", len(acls), notes)
	}
	prefix, err := ParsePrefix("group:job-")
	if acls, notes = learned(t, Options{Prefixes: []access.Pattern{prefix}}, log); err != nil || len(acls) != 2 || notes != "" {
		t.Errorf("with the prefix: %v, %v, and the notes\n%s", acls, err, notes)
	}
}
