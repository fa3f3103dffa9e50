package sluice.identity

# METADATA
# title: The file with limits for clients has no effect
# description: |
#   sluice.clients.limits names a file that the broker does not find, does not read, or does
#   not read again.
# custom:
#   rule: identity/limits-without-effect
#   severity: error
#   subjects: [broker, controller]
#   symptom: |
#     ERROR The limits of clients in /etc/sluice/limits/limits.properties have mistakes, and only the lines without one count: [it cannot be read: java.nio.file.NoSuchFileException: /etc/sluice/limits/limits.properties]
#     INFO The client limits file /etc/sluice/limits/limits.properties does not exist; only quotas set in Kafka apply
#   signs:
#     - 'The limits of clients in ...it cannot be read'
#   cause: |
#     Only the class dev.sluice.kafka.MeshQuotaCallback reads the file. The file is a key of
#     the ConfigMap that is mounted in its directory. What is mounted with subPath stays as it
#     was when the pod started.
#   fix: |
#     Mount the ConfigMap as a directory, without subPath, name the file by its key, and set
#     client.quota.callback.class to dev.sluice.kafka.MeshQuotaCallback.
#   versions: All versions of Kafka with Sluice's plug-in.
#   source: https://github.com/sluice-dev/sluice/blob/main/docs/clients.md#limit-clients
findings contains {
	"rule": "identity/limits-without-effect",
	"fact": "limits_file",
	"message": "nobody is limited: the volume has no such file",
} if {
	input.limits_file == "missing"
}

findings contains {
	"rule": "identity/limits-without-effect",
	"fact": "limits_file",
	"message": "nobody is limited: without client.quota.callback.class=dev.sluice.kafka.MeshQuotaCallback no broker reads this file",
} if {
	input.limits_file == "unused"
}

findings contains {
	"rule": "identity/limits-without-effect",
	"fact": "limits_file",
	"severity": "warning",
	"message": "changed limits count only when the pod restarts: a file that is mounted with subPath stays as it was",
} if {
	input.limits_file == "frozen"
}

findings contains {
	"rule": "identity/limits-without-effect",
	"fact": "limits_file",
	"severity": "info",
	"message": "nobody is limited yet: the ConfigMap with the limits is not there",
} if {
	input.limits_file == "awaited"
}
