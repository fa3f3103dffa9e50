package sluice.identity

# METADATA
# title: The client limits file has an invalid line
# description: |
#   Brokers read limits for namespaces and service accounts from a file. A single invalid line
#   prevents all changes to the file from taking effect.
# custom:
#   rule: identity/mistaken-limit
#   severity: error
#   subjects: [client-limit]
#   modes: [sidecar, ambient, none]
#   about: [mistake]
#   since: "0.1"
#   symptom: |
#     ERROR The client limits in /etc/sluice/limits/limits.properties are invalid, so the previous limits stay in effect: [line 3: "10MiB" is not a positive number such as 1048576 or 12.5]
#     ERROR The limits of clients in /etc/sluice/limits/limits.properties have mistakes, and stay as they were: [line 3: "10MiB" is not a positive number such as 1048576 or 12.5]  (older plugin versions)
#   signs:
#     - 'The client limits in ... are invalid'
#     - 'The limits of clients in ... have mistakes'
#   cause: |
#     A running broker keeps the last valid limits. A broker that starts has no previous limits
#     and loads the valid lines, so brokers can enforce different limits until the next change.
#   fix: |
#     Use NAMESPACE.LIMIT = NUMBER or NAMESPACE/ACCOUNT.LIMIT = NUMBER, with no unit or other
#     text after the number.
#   versions: All Kafka versions, with Sluice's plugin.
#   source: https://github.com/sluice-dev/sluice/blob/main/docs/monitoring.md#limit-clients
findings contains {
	"rule": "identity/mistaken-limit",
	"fact": "mistake",
	"message": sprintf("brokers ignore all changes to this file until this line is fixed: %s", [input.mistake]),
} if {
	input.mistaken == true
}
