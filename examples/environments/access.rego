package acme

# METADATA
# title: No access across environments
# custom: {rule: acme/other-environment, severity: error, subjects: [acl]}
findings contains {
	"rule": "acme/other-environment",
	"fact": "principal",
	"message": sprintf("namespace %s (%s) gets access in %s", [input.account_namespace, client, own]),
} if {
	input.permission == "allow"
	input.account_namespace != ""
	client := environment(input.account_namespace_labels)
	own := environment(input.namespace_labels)
	client != own
}

environment(labels) := "unknown" if labels == "unknown"

else := object.get(json.unmarshal(labels), "environment", "unlabeled")
