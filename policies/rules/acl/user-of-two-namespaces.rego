package sluice.acl

# METADATA
# title: Two KafkaUsers map to the same Kafka principal
# description: |
#   Koperator derives the principal from the KafkaUser's name and ignores its namespace. Two
#   KafkaUsers with the same name and cluster share each other's permissions.
# custom:
#   rule: acl/user-of-two-namespaces
#   severity: error
#   subjects: [acl]
#   modes: [sidecar, ambient, none]
#   about: [other_user]
#   symptom: |
#     (principal=User:CN=checkout, host=*, operation=WRITE, permissionType=ALLOW)
#   signs:
#     - '(principal=User:CN=..., host=..., permissionType=ALLOW)'
#   cause: |
#     A KafkaUser can refer to a cluster in another namespace (spec.clusterRef.namespace), and
#     its name becomes the common name of its certificate. Anyone who can create a KafkaUser in
#     any namespace can reuse the name of an existing one. `kafka-acls --list` shows the ACLs of
#     both under one principal.
#   fix: |
#     Rename one of them, ideally to include its namespace. Only allow creating KafkaUsers for
#     teams that can be trusted with every other user's permissions.
#   versions: All Koperator versions.
#   source: https://github.com/banzaicloud/koperator/blob/master/pkg/pki/certmanagerpki/certmanager_user.go
findings contains {
	"rule": "acl/user-of-two-namespaces",
	"fact": "principal",
	"message": sprintf("this user and KafkaUser %s both authenticate as %s and share their permissions", [input.other_user, input.principal]),
} if {
	input.origin == "koperator"
	input.other_user != ""
}
