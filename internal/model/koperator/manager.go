package koperator

import (
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// ManagerLabels select the operator's pods if its chart installed them.
var ManagerLabels = map[string]string{"app.kubernetes.io/name": "kafka-operator"}

// Manager is Koperator's Deployment, or one of its pods.
type Manager struct {
	// watched lists its namespaces. It is empty if it watches all of them.
	watched []string
}

// ReadManager returns nil for an object that does not run Koperator. Many operators call their program
// manager, so it is recognized by a flag that its chart always sets.
func ReadManager(root *document.Node) *Manager {
	for _, command := range workload.Commands(root, "manager") {
		if options := script.ReadOptions(command.Words[1:]); options.First("--cert-manager-namespace") != nil {
			return &Manager{strings.FieldsFunc(options.First("--namespaces").Or(""), func(r rune) bool { return r == ',' || r == ' ' })}
		}
	}
	return nil
}

// Manages implements operated.Manager.
func (m *Manager) Manages(resource *document.Node, namespace string) bool {
	return surroundings.KindOf(resource) == surroundings.KoperatorCluster && (len(m.watched) == 0 || slices.Contains(m.watched, namespace))
}
