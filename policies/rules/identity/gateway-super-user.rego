package sluice.identity

# METADATA
# title: A gateway is a super user
# description: |
#   Clients outside the mesh take on the identity of the gateway that they connect through. If
#   the gateway is a Kafka super user, they all have full access.
# custom:
#   rule: identity/gateway-super-user
#   severity: error
#   subjects: [broker, controller]
#   modes: [sidecar, ambient, none]
#   about: [super_user_gateway]
#   symptom: |
#     [StandardAuthorizer 1] set super.users=User:spiffe://cluster.local/ns/istio-system/sa/istio-ingressgateway, default result=DENIED
#     Principal = User:spiffe://cluster.local/ns/istio-system/sa/istio-ingressgateway is Allowed operation = WRITE from host = 127.0.0.6 on resource = Topic:LITERAL:orders for request = Produce with resourceRefCount = 1 based on rule SuperUser
#     principal = User:spiffe://cluster.local/ns/istio-system/sa/istio-ingressgateway is a super user, allowing operation without checking acls.
#   signs:
#     - 'set super.users=...User:spiffe://.../sa/istio-ingressgateway'
#     - 'Principal = User:spiffe://.../sa/istio-ingressgateway... is Allowed ... based on rule SuperUser'
#     - 'principal = User:spiffe://.../sa/istio-ingressgateway... is a super user, allowing operation without checking acls'
#   cause: |
#     The gateway terminates client connections and opens its own connections to the broker,
#     which do not carry the client's identity. Sluice recognizes gateways by the service
#     account names that Istio's charts and the Gateway API use.
#   fix: |
#     Remove the gateway from super.users. Give external clients a separate TLS or SASL listener
#     behind a TLS passthrough gateway.
#   versions: >-
#     All Kafka versions. The first two log lines are from StandardAuthorizer (KRaft), the last
#     from AclAuthorizer (ZooKeeper, up to Kafka 3.9).
#   source: https://istio.io/latest/docs/tasks/traffic-management/ingress/ingress-sni-passthrough/
findings contains {
	"rule": "identity/gateway-super-user",
	"fact": "super_user_gateway",
	"message": sprintf("%s is a super user: every client of that gateway has full access", [input.super_user_gateway]),
} if {
	input.super_users == "known"
	input.super_user_gateway != ""
	input.authorizer != ""
}
