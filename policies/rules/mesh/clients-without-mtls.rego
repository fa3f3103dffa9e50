package sluice.mesh

# METADATA
# title: Clients send plaintext to pods that accept only mTLS
# description: |
#   Client sidecars choose mTLS based on the namespace-wide or mesh-wide PeerAuthentication,
#   and ignore policies with a selector. If that policy is DISABLE, or the mesh has
#   enableAutoMtls: false, they send plaintext and STRICT pods reset the connection.
# custom:
#   rule: mesh/clients-without-mtls
#   severity: error
#   subjects: [service]
#   modes: [sidecar]
#   about: [clients_refused]
#   since: "0.1"
#   symptom: |
#     "- - -" 0 NR filter_chain_not_found - "-" 0 0 0 - "-" "-" "-" "-" "-" - - 10.244.0.8:9092 10.244.0.7:41234 - -
#     org.apache.kafka.common.errors.DisconnectException
#     java.io.IOException: Connection reset by peer
#   cause: |
#     STRICT was set only for these pods, in a namespace or mesh that has mTLS disabled.
#     Clients, brokers and controllers in the mesh can then no longer reach each other. This is
#     a warning if a DestinationRule may exist outside the given manifests.
#   fix: |
#     While any of the pods has no sidecar, set their ports to PERMISSIVE. Once all have one, do this
#     for each Service that selects the pods, including headless ones: add a DestinationRule
#     with its host and trafficPolicy.tls.mode ISTIO_MUTUAL. `sluice companions` and
#     `sluice check --complete --fix` generate them. Alternatively, remove STRICT until the
#     namespace's PeerAuthentication is PERMISSIVE or STRICT and the mesh has auto mTLS enabled.
#   versions: Istio 1.5 and later.
#   source: https://istio.io/latest/docs/ops/configuration/traffic-management/tls-configuration/#auto-mtls
findings contains {
	"rule": "mesh/clients-without-mtls",
	"fact": "clients_refused",
	"message": sprintf("clients of Service %s send plaintext because of %s, but its pods accept only mTLS: no DestinationRule sets ISTIO_MUTUAL", [input.service, input.plain_by]),
} if {
	input.clients_refused == true
	input.client_tls == "none"
	input.in_mesh != "no"
	input.some_without_sidecar != "yes"
}

findings contains {
	"rule": "mesh/clients-without-mtls",
	"fact": "clients_refused",
	"message": sprintf("clients of Service %s send plaintext because of %s, but its pods accept only mTLS: there is no DestinationRule", [input.service, input.plain_by]),
	"fix": {"fact": "lacks_destination_rule", "set": false},
} if {
	input.lacks_destination_rule == true
	input.clients_refused == true
	input.client_tls != "none"
	input.in_mesh != "no"
	input.some_without_sidecar != "yes"
}

findings contains {
	"rule": "mesh/clients-without-mtls",
	"fact": "clients_refused",
	"severity": "warning",
	"message": sprintf("clients of Service %s send plaintext because of %s, but its pods accept only mTLS: no DestinationRule was found", [input.service, input.plain_by]),
} if {
	input.clients_refused == true
	input.lacks_destination_rule == false
	input.client_tls != "none"
	input.in_mesh != "no"
	input.some_without_sidecar != "yes"
}

findings contains {
	"rule": "mesh/clients-without-mtls",
	"fact": "clients_refused",
	"severity": "warning",
	"message": sprintf("clients of Service %s send plaintext because of %s, but its pods with a sidecar accept only mTLS: set their ports to PERMISSIVE until all have one", [input.service, input.plain_by]),
} if {
	input.clients_refused == true
	input.some_without_sidecar == "yes"
	input.in_mesh != "no"
	input.client_tls != "none"
}

findings contains {
	"rule": "mesh/clients-without-mtls",
	"fact": "clients_refused",
	"message": sprintf("clients of Service %s send plaintext because of %s, but its pods with a sidecar accept only mTLS: set their ports to PERMISSIVE until all have one", [input.service, input.plain_by]),
} if {
	input.clients_refused == true
	input.some_without_sidecar == "yes"
	input.client_tls == "none"
	input.in_mesh != "no"
}
