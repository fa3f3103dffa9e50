package sluice.identity

# METADATA
# title: The client limits file has no effect
# description: |
#   The broker cannot find, does not read, or never reloads the file named in
#   sluice.clients.limits.
# custom:
#   rule: identity/limits-without-effect
#   severity: error
#   subjects: [broker, controller]
#   modes: [sidecar, ambient, none]
#   since: "0.1"
#   symptom: |
#     ERROR The client limits in /etc/sluice/limits/limits.properties are invalid, so only the valid lines apply: [cannot read the file: java.nio.file.NoSuchFileException: /etc/sluice/limits/limits.properties]
#     ERROR The limits of clients in /etc/sluice/limits/limits.properties have mistakes, and only the lines without one count: [it cannot be read: java.nio.file.NoSuchFileException: /etc/sluice/limits/limits.properties]  (older plugin versions)
#     INFO The client limits file /etc/sluice/limits/limits.properties does not exist; only quotas set in Kafka apply
#   signs:
#     - 'The client limits in ...cannot read the file'
#     - 'The limits of clients in ...it cannot be read'
#   cause: |
#     Only dev.sluice.kafka.MeshQuotaCallback reads the file. The file name must be a key of the
#     ConfigMap that is mounted at its directory. Kubernetes never updates a file that is
#     mounted with subPath.
#   fix: |
#     Mount the ConfigMap as a directory without subPath, use its key as the file name, and set
#     client.quota.callback.class to dev.sluice.kafka.MeshQuotaCallback.
#   versions: All Kafka versions, with Sluice's plugin.
#   source: https://github.com/sluice-dev/sluice/blob/main/docs/monitoring.md#limit-clients
findings contains {
	"rule": "identity/limits-without-effect",
	"fact": "limits_file",
	"message": "no client limits apply: the volume has no such file",
} if {
	input.limits_file == "missing"
}

findings contains {
	"rule": "identity/limits-without-effect",
	"fact": "limits_file",
	"message": "no client limits apply: brokers only read this file with client.quota.callback.class=dev.sluice.kafka.MeshQuotaCallback",
} if {
	input.limits_file == "unused"
}

findings contains {
	"rule": "identity/limits-without-effect",
	"fact": "limits_file",
	"severity": "warning",
	"message": "changes to the limits require a pod restart: a file mounted with subPath is never updated",
} if {
	input.limits_file == "frozen"
}

findings contains {
	"rule": "identity/limits-without-effect",
	"fact": "limits_file",
	"severity": "info",
	"message": "no client limits apply yet: the limits ConfigMap does not exist",
} if {
	input.limits_file == "awaited"
}
