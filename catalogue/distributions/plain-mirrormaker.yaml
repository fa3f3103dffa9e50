# MirrorMaker started by its upstream scripts, in any image. This covers MirrorMaker 2, which runs
# on Kafka Connect, and MirrorMaker 1, which Kafka 4 removed.
#
# No variable sets a property. MirrorMaker 2 reads the file given as its first argument, and
# MirrorMaker 1 reads the files given with --consumer.config and --producer.config
# (bin/connect-mirror-maker.sh and bin/kafka-mirror-maker.sh in apache/kafka).
name: plain-mirrormaker
title: MirrorMaker started by its upstream scripts
product: mirrormaker
reference: https://kafka.apache.org/documentation/#georeplication

generic: true
version:
  tags:
    - '^2\.1[0-3]-(\d+\.\d+\.\d+)'
    - '(?:^|-)kafka-(\d+\.\d+(?:\.\d+)?)'

starts:
  - {program: connect-mirror-maker.sh, anywhere: true}
  - {program: connect-mirror-maker, anywhere: true}
  - {program: kafka-mirror-maker.sh, anywhere: true}
  - {program: kafka-mirror-maker, anywhere: true}
  - {class: org.apache.kafka.connect.mirror.MirrorMaker, anywhere: true}
  - {class: kafka.tools.MirrorMaker, anywhere: true}

serviceLinks: ignored
