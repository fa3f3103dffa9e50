# The Docker Official Image "zookeeper".
#
# The entrypoint generates zoo.cfg from the environment unless the file exists. Each word of
# ZOO_CFG_EXTRA is appended as a line.
#
# Source: 3.9.4/docker-entrypoint.sh and Dockerfile in 31z4/zookeeper-docker.
name: official-zookeeper
title: Official ZooKeeper image
product: zookeeper
reference: https://hub.docker.com/_/zookeeper

images:
  - repository: /zookeeper
  - repository: library/zookeeper
  - repository: zookeeper
    variables: [ZOO_MY_ID, ZOO_CFG_EXTRA, ZOO_STANDALONE_ENABLED]
version:
  tags: ['^v?(\d+\.\d+(?:\.\d+)?)']

entrypoint: [/docker-entrypoint.sh]
command: [zkServer.sh, start-foreground]
configures: [/docker-entrypoint.sh]
starts:
  - program: zkServer.sh
    arguments: [start-foreground, start]
configuration:
  - directory: /conf
    file: zoo.cfg
    directoryVariable: ZOO_CONF_DIR
    effect: replaces

environment:
  sources:
    - variables:
        ZOO_4LW_COMMANDS_WHITELIST: 4lw.commands.whitelist
        ZOO_ADMINSERVER_ENABLED: admin.enableServer
        ZOO_AUTOPURGE_PURGEINTERVAL: autopurge.purgeInterval
        ZOO_AUTOPURGE_SNAPRETAINCOUNT: autopurge.snapRetainCount
        ZOO_DATA_DIR: dataDir
        ZOO_DATA_LOG_DIR: dataLogDir
        ZOO_INIT_LIMIT: initLimit
        ZOO_MAX_CLIENT_CNXNS: maxClientCnxns
        ZOO_SERVERS: servers
        ZOO_STANDALONE_ENABLED: standaloneEnabled
        ZOO_SYNC_LIMIT: syncLimit
        ZOO_TICK_TIME: tickTime
    - list:
        variable: ZOO_CFG_EXTRA
        separator: " "

defaults:
  dataDir: /data
  dataLogDir: /datalog
  quorumListenOnAllIPs: "false"
  maxClientCnxns: "60"
  autopurge.purgeInterval: "0"
  tickTime: "2000"
  initLimit: "5"
  syncLimit: "2"
  standaloneEnabled: "true"
  admin.enableServer: "true"
ports:
  client: 2181
  follower: 2888
  election: 3888
  admin: 8080
serviceLinks: ignored
