package workload_test

import (
	"slices"
	"testing"

	"github.com/sluice-dev/sluice/workload"
)

func TestListenerNamesAreCaseInsensitive(t *testing.T) {
	p := process(t, container(`image: "apache/kafka:4.1.0", env: [
		{name: KAFKA_PROCESS_ROLES, value: "broker,controller"},
		{name: KAFKA_LISTENERS, value: "orders://k-0.k:9092,quorum://k-0.k:9093"},
		{name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "ORDERS:SASL_PLAINTEXT,Quorum:plaintext"},
		{name: KAFKA_CONTROLLER_LISTENER_NAMES, value: QUORUM},
		{name: KAFKA_INTER_BROKER_LISTENER_NAME, value: Orders}]`))
	setting, _ := p.Property("listeners")
	listeners := workload.ReadListeners(setting.Value)
	if want := []workload.Listener{{Name: "ORDERS", Host: "k-0.k", Port: 9092}, {Name: "QUORUM", Host: "k-0.k", Port: 9093}}; !slices.Equal(listeners, want) {
		t.Errorf("the listeners are %+v", listeners)
	}
	if nodes := p.NodeListeners(); !slices.Equal(nodes, []string{"QUORUM", "ORDERS"}) {
		t.Errorf("the inter-node listeners are %v", nodes)
	}
	protocols, _ := p.Protocols(listeners)
	if protocols.Of("orders") != "SASL_PLAINTEXT" || protocols.Of("QUORUM") != "PLAINTEXT" {
		t.Errorf("the protocols are %s", protocols.String())
	}
	protocols.Set("QUORUM", "SSL")
	if got, want := protocols.String(), "ORDERS:SASL_PLAINTEXT,Quorum:SSL"; got != want { // the original spelling is kept
		t.Errorf("got %s, want %s", got, want)
	}
	if !workload.NamesListeners(setting.Value, p.ControllerListeners()) {
		t.Error("the controller's listener is not found")
	}
	if rebound, _ := workload.RebindListeners(setting.Value, p.ControllerListeners()); rebound != "orders://k-0.k:9092,quorum://:9093" {
		t.Errorf("rebound to %s", rebound)
	}
	if got, want := workload.ListenerProperty(listeners[0].Name, "ssl.client.auth"), "listener.name.orders.ssl.client.auth"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
