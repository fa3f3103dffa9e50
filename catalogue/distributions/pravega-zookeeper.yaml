# ZooKeeper as deployed by Pravega's operator.
#
# The start script waits for the sidecar if ENVOY_SIDECAR_STATUS shows that there is one. It then
# copies zoo.cfg from the mounted ConfigMap to the data volume, where dynamic reconfiguration
# updates it.
#
# Sources: docker/bin/zookeeperStart.sh, pkg/zk/generators.go and pkg/zk/synchronizers.go in
# pravega/zookeeper-operator.
name: pravega-zookeeper
title: Pravega ZooKeeper operator
product: zookeeper
reference: https://github.com/pravega/zookeeper-operator

# The tags are the operator's version, not ZooKeeper's.
starts:
  - {program: zookeeperStart.sh, anywhere: true}
ports:
  client: 2181
  follower: 2888
  election: 3888
  admin: 8080
serviceLinks: ignored
owner:
  operator: Pravega's ZooKeeper operator
  labels: [kind] # its value is ZookeeperMember
  resource: ZookeeperCluster
  properties: spec.config (quorumListenOnAllIPs has a dedicated field; other properties go in additionalConfig)
  annotations: spec.pod.annotations
  # The pods belong to a StatefulSet. The operator overwrites its template and never inspects the
  # pods (SyncStatefulSet).
