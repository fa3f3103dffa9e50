# ZooKeeper from the Helm incubator chart. It uses the official image, but a script in a ConfigMap
# generates zoo.cfg from the chart's own variables, so the image's variables have no effect.
#
# Source: incubator/zookeeper/templates/config-script.yaml in helm/charts.
name: incubator-zookeeper
title: Helm incubator ZooKeeper
product: zookeeper
reference: https://github.com/helm/charts/tree/master/incubator/zookeeper

images:
  - repository: /zookeeper
  - repository: library/zookeeper
  - repository: zookeeper
    variables: [ZK_REPLICAS]
version:
  tags: ['^v?(\d+\.\d+(?:\.\d+)?)']

starts:
  - {program: /config-scripts/run, readsEnvironment: true}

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
        ZK_PURGE_INTERVAL: autopurge.purgeInterval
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
  4lw.commands.whitelist: "*"
ports:
  client: 2181
  follower: 2888
  election: 3888
serviceLinks: ignored
