package sluice.security

# METADATA
# title: Several namespaces can write connectors on one worker
# description: |
#   A connector runs with the worker's Kafka permissions and files. So each of these teams can read the
#   others' topics and passwords, and change their connectors, whatever names its Role lists.
# custom:
#   rule: security/shared-connect-worker
#   severity: warning
#   subjects: [rest-api]
#   modes: [sidecar, ambient, none]
#   about: [rest_writer_namespaces]
#   since: "0.4"
#   proves: open-access
#   symptom: |
#     INFO [shop.copy|task-0] [Consumer clientId=connector-consumer-shop.copy-0, groupId=connect-shop.copy] Subscribed to topic(s): connect-configs
#   cause: |
#     The policy sees the connector's name, but not its config. A sink connector can read the topic in
#     which the worker keeps all configs, and a source connector can write it.
#   fix: |
#     Run one Connect cluster for each team, annotate its pods with kafka.sluice.dev/role-namespaces, and
#     print its policy again. Keep each team's RoleBindings in its own namespace, because those in
#     Kafka's namespace count on every worker.
#   versions: All versions of Kafka Connect.
#   source: https://kafka.apache.org/documentation/#connect_rest
findings contains {
	"rule": "security/shared-connect-worker",
	"fact": "rest_writer_namespaces",
	"message": sprintf("accounts of several namespaces (%s) can write connectors on this worker, so each can read the others' configs and topics; run one Connect cluster for each team", [input.rest_writer_namespaces]),
} if {
	input.rest_resource == "connector"
	regex.match(`[,*]`, input.rest_writer_namespaces)
}
