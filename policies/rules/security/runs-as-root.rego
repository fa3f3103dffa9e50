package sluice.security

# METADATA
# title: The container runs as root
# description: |
#   The server runs as UID 0, although its image has a non-root user. This increases the
#   impact of a compromise, and files on its volumes are owned by root.
# custom:
#   rule: security/runs-as-root
#   severity: warning
#   subjects: [broker, controller, zookeeper, connect, mirrormaker, schema-registry, cruise-control, bridge, client]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     violates PodSecurity "restricted:latest": runAsUser=0 (container "kafka" must not set runAsUser=0)
#   signs:
#     - 'violates PodSecurity ...runAsUser=0'
#   cause: |
#     runAsUser is 0 in the container or the pod. This is often done to make a volume writable,
#     which fsGroup solves. The rule ignores images that start as root and then switch users.
#   fix: |
#     Set runAsNonRoot: true, the image's UID (1000 for the Apache, Confluent and official
#     ZooKeeper images, 1001 for Bitnami and Strimzi), and fsGroup for the volumes. Existing
#     files need a one-time ownership change.
#   versions: All versions.
#   source: https://kubernetes.io/docs/concepts/security/pod-security-standards/
findings contains {
	"rule": "security/runs-as-root",
	"fact": "runs_as_root",
	"message": sprintf("%s runs as root", [input.container]),
} if {
	input.runs_as_root == true
	input.privileged == false
}
