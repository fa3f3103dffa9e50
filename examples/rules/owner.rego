package acme

# METADATA
# title: Brokers need an owner label
# custom: {rule: acme/owner, severity: error, subjects: [broker]}
findings contains {
	"rule": "acme/owner",
	"path": ["metadata", "labels", "owner"],
	"message": sprintf("%s has no owner label", [input.object.metadata.name]),
	"fix": {"set": "shop"},
} if {
	input.subject == "broker"
	not input.object.metadata.labels.owner
}
