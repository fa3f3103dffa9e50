# ZooKeeper as deployed by Yolean/kubernetes-kafka, using the Kafka image. An init container copies
# the config from a ConfigMap to an emptyDir and adds the servers.
#
# Sources: zookeeper/ in Yolean/kubernetes-kafka.
name: yolean-zookeeper
title: Yolean ZooKeeper
product: zookeeper
reference: https://github.com/Yolean/kubernetes-kafka

images:
  - repository: solsson/kafka

starts:
  - {program: zookeeper-server-start.sh}
  - {class: org.apache.zookeeper.server.quorum.QuorumPeerMain}

ports:
  client: 2181
  follower: 2888
  election: 3888
serviceLinks: ignored
