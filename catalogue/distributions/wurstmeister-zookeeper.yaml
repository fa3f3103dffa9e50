# The wurstmeister/zookeeper image. It uses a built-in zoo.cfg that no variable changes.
#
# Sources: Dockerfile and start-zk.sh in wurstmeister/zookeeper-docker.
name: wurstmeister-zookeeper
title: wurstmeister ZooKeeper
product: zookeeper
reference: https://github.com/wurstmeister/zookeeper-docker

images:
  - repository: wurstmeister/zookeeper

command: [sh, -c, /usr/sbin/sshd && bash /usr/bin/start-zk.sh]
starts:
  - {program: start-zk.sh}
  - program: zkServer.sh
    arguments: [start-foreground, start]

ports:
  client: 2181
  follower: 2888
  election: 3888
serviceLinks: ignored
