package sluice.mesh

# METADATA
# title: Two Services declare different protocols for one port
# description: |
#   The sidecar has one listener per pod port. If two Services target the port with different
#   protocols, the older Service takes precedence.
# custom:
#   rule: mesh/services-disagree-on-protocol
#   severity: warning
#   subjects: [service-port]
#   modes: [sidecar]
#   about: [port]
#   symptom: |
#     upstream connect error or disconnect/reset before headers. reset reason: protocol error
#     Warning [IST0116] (Deployment pipelines/connect) This deployment connect is associated with multiple services using port 8083 but different protocols: [HTTP TCP]
#   signs:
#     - 'disconnect/reset before headers. reset reason: protocol error'
#     - 'is associated with multiple services using port ... but different protocols'
#   cause: |
#     Charts often have a client Service and a headless Service, and the port was renamed in
#     only one of them.
#   fix: Use the same appProtocol, or the same port name prefix, in both Services.
#   versions: All Istio versions.
#   source: https://istio.io/latest/docs/ops/deployment/application-requirements/
findings contains {
	"rule": "mesh/services-disagree-on-protocol",
	"fact": "protocol",
	"message": sprintf("port %d is %s here but %s in Service %s: both target the same pod port, and the older Service takes precedence", [input.port, input.protocol, input.other_protocol, input.disagrees_with]),
} if {
	input.serves == "http"
	input.disagrees_with != ""
	input.in_mesh != "no"
}

findings contains {
	"rule": "mesh/services-disagree-on-protocol",
	"fact": "protocol",
	"message": sprintf("port %d is %s here but %s in Service %s: both target the same pod port, and the older Service takes precedence", [input.port, input.protocol, input.other_protocol, input.disagrees_with]),
} if {
	input.serves == ""
	input.disagrees_with != ""
	input.in_mesh != "no"
}
