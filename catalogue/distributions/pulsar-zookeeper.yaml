# ZooKeeper as run by Apache Pulsar's images and charts.
#
# The container's script first applies variables to the image's zookeeper.conf: those with the
# prefix, and any that are named after a property already in the file. Another program then adds
# the servers, for which ZOOKEEPER_SERVERS holds only the names.
#
# Sources: docker/pulsar/scripts/ and conf/zookeeper.conf in apache/pulsar, and charts/pulsar in
# apache/pulsar-helm-chart.
name: pulsar-zookeeper
title: Apache Pulsar ZooKeeper
product: zookeeper
reference: https://pulsar.apache.org/docs/helm-overview/

# The tags are Pulsar's version, not ZooKeeper's.
images:
  - repository: "*pulsar*"

configures: [bin/apply-config-from-env.py]
starts:
  - {program: pulsar, arguments: [zookeeper]}
configuration:
  - directory: /pulsar/conf
    file: zookeeper.conf
    effect: underlies
    writtenBy: bin/apply-config-from-env.py

environment:
  sources:
    - rule:
        prefix: PULSAR_PREFIX_
        keepCase: true
    - variables:
        clientPort: clientPort
        dataDir: dataDir
        initLimit: initLimit
        syncLimit: syncLimit
        tickTime: tickTime
        ZOOKEEPER_SERVERS: servers

defaults:
  dataDir: /pulsar/data/zookeeper
  quorumListenOnAllIPs: "false"
  clientPort: "2181"
  tickTime: "2000"
  initLimit: "10"
  syncLimit: "5"
  maxClientCnxns: "60"
  autopurge.purgeInterval: "1"
ports:
  client: 2181
  follower: 2888
  election: 3888
serviceLinks: ignored
