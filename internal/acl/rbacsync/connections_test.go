package rbacsync

import (
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/internal/kafka"
	"github.com/sluice-dev/sluice/internal/kafka/kafkatest"
)

func TestEntriesWithOneClusterIDAreToldApart(t *testing.T) {
	all, first := newConnections(), kafkatest.StoreACLs("id")
	add := func(name string, broker kafkatest.Handler) (connection, error) {
		own := connection{"id", kafka.Options{Bootstrap: []string{kafkatest.Start(t, broker)}}}
		return own, all.add(t.Context(), name, own)
	}
	own, err := add("first", first)
	if err == nil {
		_, err = add("copy", kafkatest.StoreACLs("id"))
	}
	if err != nil {
		t.Fatal(err)
	}
	// The second time, the first entry is reconnecting.
	for range 2 {
		if _, err := add("other-listener", first); err == nil || !strings.Contains(err.Error(), "first and other-listener are the same Kafka cluster") {
			t.Errorf("got %v", err)
		}
		all.remove("other-listener")
		all.remove("first")
	}
	client, err := kafka.Connect(own.options)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	if acls, err := client.ACLs(t.Context()); len(acls) > 0 || err != nil {
		t.Errorf("the broker is left with %v, %v", acls, err)
	}
}
