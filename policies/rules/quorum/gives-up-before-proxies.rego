package sluice.quorum

# METADATA
# title: A quorum timeout is shorter than sidecar startup
# description: |
#   After a full outage, quorum members wait for their sidecars and then for each other. A
#   timeout of a few seconds expires too early.
# custom:
#   rule: quorum/gives-up-before-proxies
#   severity: warning
#   subjects: [broker, zookeeper]
#   modes: [sidecar]
#   about: [patience_property]
#   symptom: |
#     kafka.zookeeper.ZooKeeperClientTimeoutException: Timed out waiting for connection while in state: CONNECTING  (Kafka before 4.0)
#     Shutting down because we were unable to register with the controller quorum.
#     java.lang.InterruptedException: Timeout while waiting for epoch from quorum
#   cause: |
#     Kafka's sample config set zookeeper.connection.timeout.ms to 6000 until 2.4, and the value
#     is still widely copied. If it is unset, zookeeper.session.timeout.ms applies. On timeout,
#     the broker exits and restarts with the kubelet's backoff. A ZooKeeper leader waits
#     initLimit x tickTime for its followers and then starts a new election. Elections in a mesh
#     have been observed to take 4 to 49 seconds.
#   fix: |
#     Remove the setting to use the default: 18 seconds for a ZooKeeper-mode broker, or one
#     minute for KRaft. For ZooKeeper, set initLimit=10 with tickTime=2000.
#   versions: All Kafka and ZooKeeper versions.
#   source: https://github.com/bitnami/charts/issues/6144
findings contains {
	"rule": "quorum/gives-up-before-proxies",
	"fact": "patience_property",
	"message": sprintf("%s waits only %d ms for its quorum (%s), but sidecars may take longer to start", [input.container, input.patience_ms, input.patience_property]),
} if {
	input.gives_up_early == true
	input.in_mesh != "no"
}
