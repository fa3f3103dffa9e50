package sluice.identity

# METADATA
# title: A consumer_byte_rate is low enough to stall consumers
# description: |
#   A consumer never receives a record batch that is larger than its quota for the whole quota
#   window, about ten seconds by default. It stays at that offset and reports no error.
# custom:
#   rule: identity/limit-stalls-consumers
#   severity: warning
#   subjects: [client-limit]
#   modes: [sidecar, ambient, none]
#   since: "0.2"
#   proves: risk
#   symptom: |
#     WARN A consumer_byte_rate below 104859 can stall consumers on a large record batch; raise it for [payments] in /etc/sluice/limits/limits.properties
#   signs:
#     - 'A consumer_byte_rate below ... can stall consumers'
#   cause: |
#     Kafka answers a fetch that exceeds the quota with an empty response, and it cannot split
#     a batch, so every retry exceeds the quota again. The rule compares the limit with the
#     broker's message.max.bytes. It cannot see topics with a larger max.message.bytes.
#   fix: |
#     Raise the limit to at least the largest batch size divided by
#     (quota.window.num - 1) x quota.window.size.seconds. With Kafka's defaults that is 104859.
#   versions: All versions of Kafka with Sluice's plugin.
#   source: https://github.com/sluice-dev/sluice/blob/main/docs/monitoring.md#limit-clients
findings contains {
	"rule": "identity/limit-stalls-consumers",
	"fact": "stalls_consumers",
	"message": sprintf("consumers of %s can stall on a large record batch; raise consumer_byte_rate to at least %d", [input.client, input.minimum_consumer_rate]),
} if {
	input.stalls_consumers == true
}
