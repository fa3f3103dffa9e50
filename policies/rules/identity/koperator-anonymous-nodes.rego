package sluice.identity

# METADATA
# title: Koperator's nodes are anonymous, and the authorizer denies them
# description: |
#   On a listener without authentication, the nodes, Koperator and Cruise Control are all
#   User:ANONYMOUS. Koperator only makes the subjects of its certificates super users.
# custom:
#   rule: identity/koperator-anonymous-nodes
#   severity: error
#   subjects: [koperator-node-listener]
#   modes: [sidecar, ambient, none]
#   about: [anonymous_denied]
#   since: "0.3"
#   proves: outage
#   symptom: |
#     Principal = User:ANONYMOUS is Denied operation = CLUSTER_ACTION from host = 127.0.0.6 on resource = Cluster:LITERAL:kafka-cluster for request = Vote
#   signs:
#     - 'User:ANONYMOUS is Denied operation = CLUSTER_ACTION ... for request = Vote'
#   cause: |
#     Controllers cannot elect a leader, and brokers can neither register nor replicate. The
#     mesh authenticates the pods, but mesh identity is never enabled on the nodes' listeners.
#   fix: |
#     Set type: ssl on the listeners that have a usedFor...Communication field, and add
#     sslSecrets to spec.listenersConfig. Do not make User:ANONYMOUS a super user: every pod
#     that reaches the port would be one. If ACLs in ZooKeeper already cover User:ANONYMOUS,
#     waive this rule.
#   versions: All versions of Koperator.
#   source: https://github.com/adobe/koperator/blob/0.29.0/pkg/resources/kafka/kafka.go
findings contains {
	"rule": "identity/koperator-anonymous-nodes",
	"fact": "anonymous_denied",
	"message": sprintf("the cluster's own connections to listener %s are User:ANONYMOUS, which the authorizer denies", [input.listener]),
	"advice": "set type: ssl on the listener, with sslSecrets in spec.listenersConfig",
} if {
	input.anonymous_denied == true
}
