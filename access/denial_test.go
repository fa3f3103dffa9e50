package access

import "testing"

func TestReadDenial(t *testing.T) {
	const alice = "Principal = User:alice is Denied operation = WRITE from host = 127.0.0.6 on resource = "
	for line, want := range map[string]string{
		"[2026-03-02 22:01:10,300] INFO " + alice + "Topic:LITERAL:orders for request = Produce with resourceRefCount = 1 based on rule DefaultDeny (kafka.authorizer.logger)": "User:alice may Write topic orders",
		alice + "Topic:LITERAL:orders": "User:alice may Write topic orders",
		"Principal = User:CN=a b,O=c is Denied Operation = Describe from host = 10.0.0.7 on resource = Group:my group (kafka.authorizer.logger)":                                                                                                               "User:CN=a b,O=c may Describe group my group",
		"Principal = User:a is Denied Operation = Read from host = 10.0.0.7 via listener tls-9093 on resource = Topic:LITERAL:x for request = FETCH with r":                                                                                                    "User:a may Read topic x",
		alice + "Topic:LITERAL:orders for request = Produce with resourceRefCount = 1 based on rule MatchingAcl(acl=StandardAcl(resourceType=TOPIC, resourceName=ord, patternType=PREFIXED, principal=User:*, host=*, operation=ALL, permissionType=DENY))":    "User:* may not All topics ord*",
		alice + "Topic:LITERAL:orders for request = Produce with resourceRefCount = 1 based on rule MatchingAcl(acl=StandardAcl[resourceType=TOPIC, resourceName=*, patternType=LITERAL, principal=User:alice, host=*, operation=WRITE, permissionType=DENY])": "User:alice may not Write all topics",
		alice + "Topic:LITERAL:orders for request = Produce with resourceRefCount = 1 based on rule MatchingAcl(acl=StandardAcl[resourceType=TOP":                                                                                                              "",
		alice + "Topic:LITERAL:orders for request = Prod":                                                                                         "",
		alice + "Group:LITERAL:* for request = JoinGroup with resourceRefCount = 1":                                                               "",
		`{"msg":"Principal = User:OU=R\u0026D,O=A\\, Ltd is Denied operation = READ from host = ::1 on resource = Topic:LITERAL:a","logger":"x"}`: `User:OU=R&D,O=A\, Ltd may Read topic a`,
		`{"log":"{\"msg\":\"Principal = User:spiffe:\\/\\/d is Denied operation = READ from host = ::1 on resource = Topic:LITERAL:a\"}\n"}`:      "User:spiffe://d may Read topic a",
		`{"msg":"Principal \u003d User:a is Denied operation \u003d READ from host \u003d ::1 on resource \u003d Topic:LITERAL:a"}`:               "User:a may Read topic a",
		`{"msg":"Principal = User:a is Denied operation = READ from host = ::1 on resource = Topic:LITERAL:cut`:                                   "",
		`{"msg":"Principal = User:a is Denied operation = READ from host = ::1 on resource = Group:LITERAL:a\u001b[2J"}`:                          "",
		"Principal = User:kafka is Denied operation = CLUSTER_ACTION from host = 127.0.0.6 on resource = Cluster:LITERAL:kafka-cluster":           "",
		"Principal = User:ANONYMOUS is Denied operation = DESCRIBE from host = 127.0.0.6 on resource = Topic:LITERAL:orders":                      "",
		"Principal = User:alice is Allowed operation = WRITE from host = 127.0.0.6 on resource = Topic:LITERAL:orders":                            "",
	} {
		got := ""
		if b, ok := ReadDenial(line); ok {
			got = b.String()
		}
		if got != want {
			t.Errorf("%s\ngot %q, want %q", line, got, want)
		}
	}
}
