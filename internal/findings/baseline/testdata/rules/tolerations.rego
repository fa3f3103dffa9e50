package acme

# METADATA
# title: Brokers must not tolerate every value of a taint
# custom: {rule: acme/toleration, subjects: [broker]}
findings contains {
	"rule": "acme/toleration",
	"path": ["spec", "template", "spec", "tolerations", i],
	"message": sprintf("tolerations[%d] has no value", [i]),
} if {
	input.subject == "broker"
	some i, toleration in input.object.spec.template.spec.tolerations
	toleration.operator == "Exists"
}
