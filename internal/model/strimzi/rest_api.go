package strimzi

import (
	"context"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/operated"
	"github.com/sluice-dev/sluice/surroundings"
)

// RESTAPI implements operated.Model.
//
// Source: KafkaConnectCluster.java of strimzi/strimzi-kafka-operator.
func (m *Model) RESTAPI(ctx context.Context, around surroundings.Surroundings) *operated.RESTAPI {
	if len(m.Of(Connect))+len(m.Of(MirrorMaker)) == 0 {
		return nil
	}
	workers := m.Groups[0].Component
	api := &operated.RESTAPI{Port: connectPort, Managed: m.managesConnectors(workers), Selector: m.Selector(workers)}
	api.Service = m.Service(m.name(workers)+"-api", document.View(), m.Selector(workers), false, operated.Port{Name: "rest-api", Number: connectPort})
	if !api.Managed {
		return api
	}
	if m.generatesPolicies(ctx, around) {
		api.Policies = append(api.Policies, m.networkPolicy(workers, ingressRule(connectPort, m.peer(workers), operatorPeer())))
	}
	for _, manager := range Managers(ctx, around, m.Resource.Root, m.Object.Namespace) {
		api.Managers = append(api.Managers, manager.Installed)
	}
	return api
}

func (m *Model) managesConnectors(component operated.Component) bool {
	return component == MirrorMaker || component == Connect && m.Resource.Root.At("metadata", "annotations", "strimzi.io/use-connector-resources").Text() == "true"
}
