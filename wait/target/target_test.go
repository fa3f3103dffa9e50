package target

import (
	"strings"
	"testing"
)

func TestTargetsRoundTrip(t *testing.T) {
	for text, want := range map[string]string{
		"kafka://kafka-0.kafka:9092":     "",
		"zookeeper://zookeeper:2181":     "",
		"tls://192.0.2.7:9093":           "",
		"kafka://[2001:db8::7]:9092":     "",
		"kafka.events:9092":              "kafka://kafka.events:9092",
		"kafka_0.kafka.svc.:9092":        "kafka://kafka_0.kafka.svc.:9092",
		"kafka://KAFKA:65535":            "",
		"tls://kafka.events.svc.a.b:443": "",
	} {
		if want == "" {
			want = text
		}
		target, err := Parse(text)
		if err != nil || target.String() != want {
			t.Errorf("%q: got %q, %v", text, target, err)
		}
	}
}

func TestParseRejectsInvalidTargets(t *testing.T) {
	for text, want := range map[string]string{
		"":                              "expected host:port",
		"kafka":                         "expected host:port",
		"kafka://kafka":                 "expected host:port",
		"http://kafka:80":               `unknown protocol "http"; use kafka, zookeeper or tls`,
		"PLAINTEXT://kafka:9092":        `unknown protocol "PLAINTEXT"`,
		"kafka:0":                       "the port must be a number from 1 to 65535",
		"kafka:65536":                   "the port must be a number",
		"kafka:-1":                      "the port must be a number",
		"kafka:clients":                 "the port must be a number",
		":9092":                         `"" is not a valid hostname or IP address`,
		"kafka..events:9092":            "is not a valid hostname",
		".kafka:9092":                   "is not a valid hostname",
		"kaf ka:9092":                   "is not a valid hostname",
		"kafka/events:9092":             "is not a valid hostname",
		"$(HOST):9092":                  "is not a valid hostname",
		"2001:db8::7:9092":              "expected host:port",
		strings.Repeat("a", 254) + ":1": "is not a valid hostname",
	} {
		if _, err := Parse(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestParseGroups(t *testing.T) {
	groups, err := ParseGroups(" kafka-0:9092 , kafka-1:9092;\n zookeeper://zk:2181 ; ")
	if err != nil || len(groups) != 2 || groups[0].String() != "kafka://kafka-0:9092,kafka://kafka-1:9092" || groups[1].String() != "zookeeper://zk:2181" {
		t.Errorf("got %v, %v", groups, err)
	}
}

func TestParseGroupsReportsAllErrors(t *testing.T) {
	for text, want := range map[string][]string{
		"":                                 {"no target given"},
		";\n;":                             {"no target given"},
		"a:1,,b:2":                         {`"": expected host:port`},
		"a:x;b:y,c:1":                      {`"a:x"`, `"b:y"`},
		strings.Repeat("a:1,", 64) + "a:1": {"too many targets in a group: 65, the limit is 64"},
		strings.Repeat("a:1;", 16) + "a:1": {"too many groups: 17, the limit is 16"},
	} {
		_, err := ParseGroups(text)
		for _, part := range want {
			if err == nil || !strings.Contains(err.Error(), part) {
				t.Errorf("%q: %v", text, err)
			}
		}
	}
}
