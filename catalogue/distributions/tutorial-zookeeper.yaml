# The kubernetes-zookeeper image from the Kubernetes tutorial "Running ZooKeeper, A Distributed
# System Coordinator".
#
# The start script has options for some properties and rejects all others. It regenerates zoo.cfg
# at each start and then runs ZooKeeper, so other properties can only be added between those two
# steps.
#
# Source: docker/scripts/start-zookeeper and docker/Dockerfile in kow3ns/kubernetes-zookeeper.
name: tutorial-zookeeper
title: Kubernetes tutorial ZooKeeper
product: zookeeper
reference: https://kubernetes.io/docs/tutorials/stateful-application/zookeeper/

images:
  - repository: kubernetes-zookeeper
version:
  tags: ['^\d+(?:\.\d+)*-(\d+\.\d+\.\d+)']

starts:
  - program: start-zookeeper
    anywhere: true
    options:
      --client_port: clientPort
      --data_dir: dataDir
      --data_log_dir: dataLogDir
      --init_limit: initLimit
      --max_client_cnxns: maxClientCnxns
      --max_session_timeout: maxSessionTimeout
      --min_session_timeout: minSessionTimeout
      --servers: servers # the number of servers
      --snap_retain_count: autopurge.snapRetainCount
      --sync_limit: syncLimit
      --tick_time: tickTime

# The last line of the script ends in "&& exec zkServer.sh start-foreground".
rewrite:
  script: /opt/zookeeper/bin/start-zookeeper
  copy: /tmp/start-zookeeper
  before: exec zkServer.sh
  file: $CONFIG_FILE

defaults:
  quorumListenOnAllIPs: "false"
  clientPort: "2181"
  tickTime: "2000"
  initLimit: "10"
  syncLimit: "5"
  maxClientCnxns: "60"
  autopurge.purgeInterval: "0"
ports:
  client: 2181
  follower: 2888
  election: 3888
serviceLinks: ignored
