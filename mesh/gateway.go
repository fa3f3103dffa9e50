package mesh

import "regexp"

// gatewayID matches the SPIFFE IDs of gateways: the names used by Istio's charts, and Gateway API
// service accounts, which are named after the gateway and its class.
var gatewayID = regexp.MustCompile(`^User:spiffe://[^/]+/ns/(?:istio-(?:ingress|egress|gateways)/sa/.+|[^/]+/sa/(?:istio-(?:ingress|egress|eastwest)\S*|\S*gateway(?:-istio)?|\S*-gateway-service-account))$`)

// IsGateway reports whether a principal's name is typical of a gateway.
func IsGateway(principal string) bool { return gatewayID.MatchString(principal) }
