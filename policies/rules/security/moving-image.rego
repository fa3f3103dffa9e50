package sluice.security

# METADATA
# title: The image tag is not pinned
# description: |
#   An image with the tag latest, or no tag, resolves to the most recent push. Any pod restart
#   can change the Kafka or ZooKeeper version.
# custom:
#   rule: security/moving-image
#   severity: warning
#   subjects: [broker, controller, zookeeper, connect, mirrormaker, schema-registry, cruise-control, bridge, client]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     Pulling image "apache/kafka:latest"
#     org.apache.kafka.common.errors.UnsupportedVersionException: Unable to register because the broker does not support finalized version 27 of metadata.version.
#   signs:
#     - 'Pulling image "...:latest"'
#     - 'Unable to register because the broker does not support'
#   cause: |
#     Servers must be upgraded one at a time and usually cannot be downgraded. With an unpinned
#     tag, any node failure can trigger an upgrade and leave the quorum on mixed versions.
#   fix: Pin a version, such as apache/kafka:4.1.0, or preferably a digest.
#   versions: All versions.
#   source: https://kubernetes.io/docs/concepts/containers/images/#image-names
findings contains {
	"rule": "security/moving-image",
	"fact": "image_tag",
	"message": sprintf("any restart can change the version: the image of %s has the tag %q", [input.container, input.image_tag]),
} if {
	input.image_moves == true
	input.image_tag != ""
}

findings contains {
	"rule": "security/moving-image",
	"fact": "image_tag",
	"message": sprintf("any restart can change the version: the image of %s has no tag", [input.container]),
} if {
	input.image_moves == true
	input.image_tag == ""
}
