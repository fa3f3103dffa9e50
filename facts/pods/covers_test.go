package pods

import "testing"

func TestCovers(t *testing.T) {
	tests := []struct {
		name, host string
		want       bool
	}{
		{"kafka.example.com", "kafka.example.com", true},
		{"kafka.example.com", "Kafka.Example.com", true},
		{"*.example.com", "kafka.example.com", true},
		{"*.example.com", "a.kafka.example.com", false},
		{"example.com", "kafka.example.com", false},
		{"*.kafka.events.svc", "$HOSTNAME.kafka.events.svc", true},
		{"kafka-0.kafka.events.svc", "$(POD).kafka.events.svc", true},
		{"kafka.events.svc", "$HOSTNAME.kafka.events.svc", false},
		{"a", "$HOSTNAME", true},
		{"a", "kafka.$NAMESPACE.svc", true},
		{"a", "10.0.0.1", true},
		{"a", "[::1]", true},
		{"*", "kafka", false},
		{"kafka", "kafka", true},
	}
	for _, test := range tests {
		if got := covers(test.name, test.host); got != test.want {
			t.Errorf("%s for %s: got %t", test.name, test.host, got)
		}
	}
}
