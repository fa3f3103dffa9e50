# ZooKeeper started by its upstream scripts, in any image.
#
# No variable or option sets a property. ZooKeeper reads only its config file
# (QuorumPeerConfig.java in apache/zookeeper).
name: plain-zookeeper
title: ZooKeeper started by its upstream scripts
product: zookeeper
reference: https://zookeeper.apache.org/doc/current/zookeeperStarted.html

generic: true
version:
  tags: ['(?:^|-)zookeeper-(\d+\.\d+(?:\.\d+)?)']

starts:
  - {program: zkServer.sh, arguments: [start-foreground, start], anywhere: true}
  - {program: zookeeper-server-start.sh, anywhere: true}
  - {program: zookeeper-server-start, anywhere: true}
  - {class: org.apache.zookeeper.server.quorum.QuorumPeerMain, anywhere: true}

ports:
  client: 2181
  follower: 2888
  election: 3888
serviceLinks: ignored
