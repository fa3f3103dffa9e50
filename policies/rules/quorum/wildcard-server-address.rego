package sluice.quorum

# METADATA
# title: A ZooKeeper server uses a wildcard as its own address
# description: |
#   server.N=0.0.0.0:2888:3888 makes ZooKeeper listen on all addresses, and is an old
#   workaround for running it in a mesh. The server also sends this address to its peers,
#   which cannot connect to 0.0.0.0.
# custom:
#   rule: quorum/wildcard-server-address
#   severity: error
#   subjects: [zookeeper]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     Have smaller server identifier, so dropping the connection: (myId:1 --> sid:3)
#   cause: |
#     ZooKeeper 3.5.0 to 3.5.7 and 3.6.0 connect back to the address that a peer sent. A server
#     with a lower ID than its peers then never rejoins after a restart (ZOOKEEPER-2164, fixed
#     in 3.5.8 and 3.6.1). Even in later versions, quorums of one server (ZOOKEEPER-4708) or two
#     servers do not form with wildcard addresses.
#   fix: Use the server's hostname in its own entry, and set quorumListenOnAllIPs=true.
#   versions: ZooKeeper 3.5.0 to 3.5.7 and 3.6.0; all versions with one or two servers.
#   source: https://issues.apache.org/jira/browse/ZOOKEEPER-2164
findings contains {
	"rule": "quorum/wildcard-server-address",
	"fact": "wildcard_server",
	"message": sprintf("%s uses a wildcard as its own address and may not rejoin the quorum after a restart on ZooKeeper %s", [input.container, input.zookeeper_version]),
} if {
	input.wildcard_server == true
	input.dials_sent_address == true
}

findings contains {
	"rule": "quorum/wildcard-server-address",
	"fact": "wildcard_server",
	"message": sprintf("%s uses a wildcard as its own address, which prevents a quorum of %d from forming", [input.container, input.quorum_size]),
} if {
	input.wildcard_server == true
	input.quorum_size in {1, 2}
}
