# Kafka Connect started by its upstream scripts, in any image.
#
# No variable or option sets a property. The worker reads the file given as its first argument
# (bin/connect-distributed.sh and connect/runtime/src/main/java/org/apache/kafka/connect/cli in
# apache/kafka).
name: plain-connect
title: Kafka Connect started by its upstream scripts
product: connect
reference: https://kafka.apache.org/documentation/#connect_running

generic: true
version:
  tags:
    - '^2\.1[0-3]-(\d+\.\d+\.\d+)'
    - '(?:^|-)kafka-(\d+\.\d+(?:\.\d+)?)'

starts:
  - {program: connect-distributed.sh, anywhere: true}
  - {program: connect-distributed, anywhere: true}
  - {program: connect-standalone.sh, anywhere: true}
  - {program: connect-standalone, anywhere: true}
  - {class: org.apache.kafka.connect.cli.ConnectDistributed, anywhere: true}
  - {class: org.apache.kafka.connect.cli.ConnectStandalone, anywhere: true}

ports:
  rest: 8083
serviceLinks: ignored
