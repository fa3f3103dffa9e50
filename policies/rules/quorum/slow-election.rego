package sluice.quorum

# METADATA
# title: A ZooKeeper leader election may take half a minute
# description: |
#   Without a mesh, a follower that connects to the new leader too early is refused and
#   retries within a second. In a mesh, the leader's sidecar accepts the connection and then
#   closes it, so the follower starts a new election while the leader waits for it.
# custom:
#   rule: quorum/slow-election
#   severity: warning
#   subjects: [zookeeper]
#   modes: [sidecar]
#   symptom: |
#     Exception when following the leader
#     java.io.EOFException
#   cause: |
#     The leader waits for initLimit x tickTime. Depending on timing, an election takes either
#     about five seconds or 23 to 49 seconds, during which ZooKeeper serves no reads or writes.
#     Only `sluice check --complete` reports this.
#   fix: |
#     Add an EnvoyFilter that makes the leader's sidecar retry connections to the follower port,
#     2888, for a few seconds. `sluice companions` generates it.
#   versions: All ZooKeeper versions. Backoff between attempts requires Istio 1.28 or later.
#   source: https://www.envoyproxy.io/docs/envoy/latest/api-v3/extensions/filters/network/tcp_proxy/v3/tcp_proxy.proto
findings contains {
	"rule": "quorum/slow-election",
	"fact": "lacks_election_retry",
	"message": sprintf("a leader election may take half a minute: no EnvoyFilter makes the sidecar of %s retry until the new leader is listening", [input.container]),
	"fix": {"set": false},
} if {
	input.lacks_election_retry == true
	input.in_mesh != "no"
}
