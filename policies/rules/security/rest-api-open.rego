package sluice.security

# METADATA
# title: Any pod can call the REST API of Kafka Connect, a registry or another Kafka service
# description: |
#   These servers act in Kafka with their own permissions. A caller without any ACL can run a
#   connector on the worker's topics, read the passwords of other connectors, or delete any subject.
#   Bridges and ksqlDB read and write topics for it, and Cruise Control moves partitions.
# custom:
#   rule: security/rest-api-open
#   severity: warning
#   subjects: [rest-api]
#   modes: [sidecar, ambient, none]
#   about: [rest_resource, rest_protection]
#   since: "0.3"
#   proves: open-access
#   symptom: |
#     INFO 127.0.0.6 - - [29/Dec/2026:10:15:02 +0000] "DELETE /connectors/billing.archive HTTP/1.1" 204 0 "-" "curl/7.88.1" 31 (org.apache.kafka.connect.runtime.rest.RestServer)
#   cause: |
#     None of these servers authenticates its clients by default, and Kafka's ACLs see only the server. No
#     AuthorizationPolicy or NetworkPolicy keeps a pod of another namespace off the port.
#   fix: |
#     Grant subjects and connectors in Roles, and apply the AuthorizationPolicy and the EnvoyFilter
#     that sluice companions prints. Without a sidecar, or for a server that Roles do not cover, limit
#     the port with a policy of your own. If the policy is in other files, pass them with --context-file.
#   versions: All versions of Kafka Connect, Confluent Schema Registry and Apicurio Registry. Roles do not cover Karapace, the REST Proxy, ksqlDB, Strimzi's bridge and Cruise Control.
#   source: https://kafka.apache.org/documentation/#connect_rest
findings contains {
	"rule": "security/rest-api-open",
	"fact": "rest_protection",
	"message": sprintf("any pod can %s on port %d%s: %s", [harm[input.rest_resource], input.rest_port, unless[input.rest_all_policies], input.rest_reason]),
} if {
	input.rest_protection == "none"
	harm := {
		"connector": "run connectors with this worker's Kafka permissions",
		"subject": "change or delete any subject",
		"topic": "read and write topics with this server's Kafka permissions",
		"cluster": "move partitions and drain brokers",
	}
	unless := {true: "", false: ", unless a policy in other files prevents it"}
}

findings contains {
	"rule": "security/rest-api-open",
	"fact": "rest_protection",
	"message": sprintf("a client with a Role for a prefix may reach other %ss on port %d: %s", [input.rest_resource, input.rest_port, input.rest_reason]),
} if {
	input.rest_protection == "partial"
}

findings contains {
	"rule": "security/rest-api-open",
	"fact": "rest_protection",
	"severity": "info",
	"message": sprintf("it is unknown whether any pod can %s on port %d: %s", [harm[input.rest_resource], input.rest_port, input.rest_reason]),
} if {
	input.rest_protection == "unknown"
	harm := {
		"connector": "run connectors with this worker's Kafka permissions",
		"subject": "change or delete any subject",
		"topic": "read and write topics with this server's Kafka permissions",
		"cluster": "move partitions and drain brokers",
	}
}
