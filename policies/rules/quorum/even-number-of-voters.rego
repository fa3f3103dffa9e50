package sluice.quorum

# METADATA
# title: A quorum has an even number of voters
# description: |
#   Four voters need three for a majority, so they tolerate one failure, the same as three
#   voters. The extra voter is one more that can fail, and an even network split leaves no
#   majority.
# custom:
#   rule: quorum/even-number-of-voters
#   severity: warning
#   subjects: [broker, controller, zookeeper]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     Shutdown called. For the reason Not sufficient followers synced, only synced with sids: [ [1, 2] ]
#   cause: |
#     A majority is more than half of the voters. Losing half of them is more likely when
#     sidecars restart together, such as during an Istio upgrade.
#   fix: |
#     Use three or five voters. Run additional ZooKeeper servers as observers, and additional
#     KRaft nodes as brokers only.
#   versions: All versions.
#   source: https://zookeeper.apache.org/doc/current/zookeeperAdmin.html#sc_zkMulitServerSetup
findings contains {
	"rule": "quorum/even-number-of-voters",
	"fact": "even_voters",
	"message": sprintf("a quorum of %d voters tolerates no more failures than a quorum of %d", [input.voters, input.voters - 1]),
} if {
	input.even_voters == true
}
