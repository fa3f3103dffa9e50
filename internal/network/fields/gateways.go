package fields

import "github.com/sluice-dev/sluice/surroundings"

// gateways has the kinds that lead into the cluster. The answer states that it assumes valid
// certificates.
var gateways = map[surroundings.Kind]row{
	surroundings.Gateway: {
		modeled:    `selector servers.hosts servers.port.number servers.port.protocol servers.tls`,
		irrelevant: `servers.name servers.port.name servers.port.targetPort servers.bind=0.0.0.0`,
		unmodeled:  `servers.bind servers.defaultEndpoint`,
	},
	surroundings.KubernetesGateway: {
		modeled:    `addresses gatewayClassName infrastructure.labels ` + below("listeners", `allowedRoutes hostname name port protocol tls`),
		irrelevant: `allowedListeners infrastructure.annotations tls.frontend`,
		unmodeled:  `backendTLS defaultScope infrastructure.parametersRef tls.backend`,
	},
	surroundings.TLSRoute: {modeled: `hostnames parentRefs rules.backendRefs`, irrelevant: `rules.name`, unmodeled: `useDefaultGateways`},
	surroundings.TCPRoute: {modeled: `parentRefs rules.backendRefs`, irrelevant: `rules.name`, unmodeled: `useDefaultGateways`},
}
