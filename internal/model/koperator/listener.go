package koperator

import "github.com/sluice-dev/sluice/document"

// Listener is an item of internalListeners or externalListeners in spec.listenersConfig.
type Listener struct {
	Node     *document.Node
	Name     string
	Port     int
	External bool
}

// maxListeners bounds the listeners of one resource.
const maxListeners = 64

// Listeners returns the listeners of a KafkaCluster that have a port, the internal ones first.
func Listeners(resource *document.Node) (all []Listener) {
	for i, field := range []string{"internalListeners", "externalListeners"} {
		for _, node := range resource.At("spec", "listenersConfig", field).Items() {
			if port, ok := node.Get("containerPort").Int(); ok && len(all) < maxListeners {
				all = append(all, Listener{node, node.Get("name").Text(), int(port), i > 0})
			}
		}
	}
	return all
}

// ForReplication reports whether it is the inter-broker listener.
func (l Listener) ForReplication() bool {
	return l.Node.Get("usedForInnerBrokerCommunication").IsTrue()
}

// ForControllers reports whether it is KRaft's controller listener or, with ZooKeeper, the control plane listener.
func (l Listener) ForControllers() bool { return l.Node.Get("usedForControllerCommunication").IsTrue() }

// ForAdministration reports whether it is marked for Koperator's and Cruise Control's connections.
func (l Listener) ForAdministration() bool {
	return l.Node.Get("usedForKafkaAdminCommunication").IsTrue()
}

// Internal reports whether the nodes, Koperator or Cruise Control use the listener.
func (l Listener) Internal() bool {
	return l.ForReplication() || l.ForControllers() || l.ForAdministration()
}
