# Bitnami's ZooKeeper image, including the rebuilds in bitnamilegacy, bitnamisecure and private
# registries.
#
# The image generates zoo.cfg from the environment unless the file exists. Only the authentication
# and metrics settings are applied after ZOO_CFG_*.
#
# Sources: bitnami/zookeeper/*/debian-*/rootfs/opt/bitnami/scripts/ in bitnami/containers
# (libzookeeper.sh, zookeeper-env.sh, zookeeper/entrypoint.sh), and bitnami/zookeeper in
# bitnami/charts.
name: bitnami-zookeeper
title: Bitnami ZooKeeper
product: zookeeper
reference: https://github.com/bitnami/containers/tree/main/bitnami/zookeeper

images:
  - repository: bitnami*/zookeeper
  - repository: bitnami-zookeeper
  - repository: zookeeper
    tags: ["*bitnami*", "*-debian-*-r*", "*-photon-*-r*"]
  - repository: "*zookeeper*"
    mounts: [/bitnami/zookeeper, /opt/bitnami/zookeeper]
  - repository: "*zookeeper*"
    variables: [ALLOW_ANONYMOUS_LOGIN, ZOO_SERVER_ID, ZOO_LISTEN_ALLIPS_ENABLED]
version:
  tags: ['^(?:bitnami-)?v?(\d+\.\d+(?:\.\d+)?)']

entrypoint: [/opt/bitnami/scripts/zookeeper/entrypoint.sh]
command: [/opt/bitnami/scripts/zookeeper/run.sh]
configures:
  - /opt/bitnami/scripts/zookeeper/entrypoint.sh
  - /opt/bitnami/scripts/zookeeper/setup.sh
  - /entrypoint.sh
starts:
  - program: /opt/bitnami/scripts/zookeeper/run.sh
    anywhere: true
  - program: /run.sh
  # The chart's script. It ends by running /entrypoint.sh /run.sh.
  - program: /scripts/setup.sh
    readsEnvironment: true
configuration:
  - directory: /opt/bitnami/zookeeper/conf
    file: zoo.cfg
    effect: replaces

environment:
  sources:
    - emptyIsUnset: true
      variables:
        ZOO_4LW_COMMANDS_WHITELIST: 4lw.commands.whitelist
        ZOO_ADMIN_SERVER_ADDRESS: admin.serverAddress
        ZOO_ADMIN_SERVER_PORT_NUMBER: admin.serverPort
        ZOO_AUTOPURGE_INTERVAL: autopurge.purgeInterval
        ZOO_AUTOPURGE_RETAIN_COUNT: autopurge.snapRetainCount
        ZOO_DATA_LOG_DIR: dataLogDir
        ZOO_ENABLE_ADMIN_SERVER: {property: admin.enableServer, "true": "yes", "false": "no"}
        ZOO_INIT_LIMIT: initLimit
        ZOO_LISTEN_ALLIPS_ENABLED: {property: quorumListenOnAllIPs, "true": "yes", "false": "no"}
        ZOO_MAX_CLIENT_CNXNS: maxClientCnxns
        ZOO_MAX_CNXNS: maxCnxns
        ZOO_MAX_SESSION_TIMEOUT: maxSessionTimeout
        ZOO_PEER_TYPE: peerType
        ZOO_PORT_NUMBER: clientPort
        ZOO_PRE_ALLOC_SIZE: preAllocSize
        ZOO_RECONFIG_ENABLED: {property: reconfigEnabled, "true": "yes", "false": "no"}
        ZOO_SERVERS: servers
        ZOO_SNAPCOUNT: snapCount
        ZOO_SYNC_LIMIT: syncLimit
        ZOO_TICK_TIME: tickTime
    - switches:
        ZOO_TLS_CLIENT_ENABLE: {property: secureClientPort, value: "3181", valueFrom: ZOO_TLS_PORT_NUMBER}
        ZOO_TLS_QUORUM_ENABLE: {property: sslQuorum, value: "true"}
    - rule:
        prefix: ZOO_CFG_
        keepCase: true
        replace:
          - {from: _, to: .}
    - switches:
        ZOO_ENABLE_AUTH: {property: requireClientAuthScheme, value: sasl}
        ZOO_ENABLE_PROMETHEUS_METRICS: {property: metricsProvider.httpPort, value: "7000", valueFrom: ZOO_PROMETHEUS_METRICS_PORT_NUMBER}
        ZOO_ENABLE_QUORUM_AUTH: {property: quorum.auth.enableSasl, value: "true"}
  fileSuffix: _FILE

defaults:
  dataDir: /bitnami/zookeeper/data
  quorumListenOnAllIPs: "false"
  clientPort: "2181"
  tickTime: "2000"
  initLimit: "10"
  syncLimit: "5"
  maxClientCnxns: "60"
  autopurge.purgeInterval: "0"
  4lw.commands.whitelist: srvr, mntr
  admin.enableServer: "false"
ports:
  client: 2181
  follower: 2888
  election: 3888
serviceLinks: ignored
