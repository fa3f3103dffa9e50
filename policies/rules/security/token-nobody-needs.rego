package sluice.security

# METADATA
# title: The pod mounts a service account token that it does not need
# description: |
#   Kafka and ZooKeeper do not call the Kubernetes API. An attacker who compromises them can,
#   using the token in /var/run/secrets/kubernetes.io/serviceaccount/token.
# custom:
#   rule: security/token-nobody-needs
#   severity: info
#   subjects: [broker, controller, zookeeper]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     validation error: Auto-mounting of Service Account tokens is not allowed.
#   signs:
#     - 'Auto-mounting of Service Account tokens is not allowed'
#   cause: |
#     The pod sets automountServiceAccountToken: true, which overrides the service account's
#     setting. istio-proxy uses a separate token. The log line is from a Kyverno policy that
#     rejects such pods. The rule does not apply if the field is unset, or if another container,
#     a config provider or the command may use the token.
#   fix: |
#     Set automountServiceAccountToken: false in the pod spec.
#   versions: All versions.
#   source: https://kubernetes.io/docs/tasks/configure-pod-container/configure-service-account/#opt-out-of-api-credential-automounting
findings contains {
	"rule": "security/token-nobody-needs",
	"fact": "token",
	"message": sprintf("the pod mounts a service account token, which %s does not need", [input.container]),
	"fix": {"set": false},
} if {
	input.token == "asked-for"
	input.asks_api_server == false
}
