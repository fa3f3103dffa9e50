package sluice.acl

# METADATA
# title: An ACL for a gateway applies to all external clients
# description: |
#   Clients outside the mesh take on the identity of the gateway that they connect through, so
#   they all share its permissions.
# custom:
#   rule: acl/gateway-principal
#   severity: warning
#   subjects: [acl]
#   modes: [sidecar, ambient, none]
#   about: [resource, resource_name, pattern, host, operation]
#   symptom: |
#     Principal = User:spiffe://cluster.local/ns/istio-system/sa/istio-ingressgateway is Allowed operation = READ from host = 127.0.0.6 on resource = Topic:LITERAL:orders for request = Fetch with resourceRefCount = 1 based on rule MatchingAcl(acl=StandardAcl(resourceType=TOPIC, resourceName=orders, patternType=LITERAL, principal=User:spiffe://cluster.local/ns/istio-system/sa/istio-ingressgateway, host=*, operation=READ, permissionType=ALLOW))
#   signs:
#     - 'principal=User:spiffe://.../sa/istio-ingressgateway..., host=..., permissionType=ALLOW'
#   cause: |
#     The gateway terminates client connections and opens its own connections to the broker.
#     Sluice recognizes gateways by the service account names that Istio's charts and the
#     Gateway API use. Kafka logs the symptom only when kafka.authorizer.logger is set to DEBUG.
#   fix: |
#     Give external clients a separate TLS or SASL listener behind a TLS passthrough gateway,
#     and write ACLs for their own principals. If all external clients should have this
#     permission, review who can reach the gateway.
#   versions: All Kafka versions. The log line is from StandardAuthorizer (KRaft).
#   source: https://istio.io/latest/docs/tasks/traffic-management/ingress/ingress-sni-passthrough/
findings contains {
	"rule": "acl/gateway-principal",
	"fact": "principal_is_gateway",
	"message": sprintf("every client of this gateway authenticates as %s and gets this permission on %s %s", [input.principal, input.resource, input.resource_name]),
} if {
	input.principal_is_gateway == true
	input.permission == "allow"
}
