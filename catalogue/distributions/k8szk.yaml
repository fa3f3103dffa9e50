# The ZooKeeper image from the Kubernetes contrib repository, also used by early incubator charts.
# zkGenConfig.sh generates zoo.cfg from a fixed list of variables, and the command then starts
# ZooKeeper.
#
# Sources: statefulsets/zookeeper/zkGenConfig.sh and Dockerfile in kubernetes-retired/contrib.
name: k8szk
title: Kubernetes contrib ZooKeeper (k8szk)
product: zookeeper
reference: https://github.com/kubernetes-retired/contrib/tree/master/statefulsets/zookeeper

images:
  - repository: k8szk

configures: [zkGenConfig.sh]
starts:
  - program: zkServer.sh
    arguments: [start-foreground, start]
configuration:
  - directory: /opt/zookeeper/conf
    file: zoo.cfg
    directoryVariable: ZK_CONF_DIR
    effect: replaces
    writtenBy: zkGenConfig.sh

environment:
  sources:
    - emptyIsUnset: true
      variables:
        ZK_CLIENT_PORT: clientPort
        ZK_DATA_DIR: dataDir
        ZK_DATA_LOG_DIR: dataLogDir
        ZK_INIT_LIMIT: initLimit
        ZK_MAX_CLIENT_CNXNS: maxClientCnxns
        ZK_MAX_SESSION_TIMEOUT: maxSessionTimeout
        ZK_MIN_SESSION_TIMEOUT: minSessionTimeout
        ZK_REPLICAS: servers # the number of servers
        ZK_SNAP_RETAIN_COUNT: autopurge.snapRetainCount
        ZK_SYNC_LIMIT: syncLimit
        ZK_TICK_TIME: tickTime

defaults:
  quorumListenOnAllIPs: "false"
  maxClientCnxns: "60"
  autopurge.purgeInterval: "0"
  tickTime: "2000"
  initLimit: "10"
  syncLimit: "5"
ports:
  client: 2181
  follower: 2888
  election: 3888
serviceLinks: ignored
