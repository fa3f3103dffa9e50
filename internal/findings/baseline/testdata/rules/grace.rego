package acme

# METADATA
# title: Brokers need ten minutes to shut down
# custom: {rule: acme/grace, subjects: [broker], about: []}
findings contains {
	"rule": "acme/grace",
	"fact": "grace_seconds",
	"message": sprintf("%d s are too few", [input.grace_seconds]),
} if {
	input.subject == "broker"
	input.grace_seconds < 600
}
