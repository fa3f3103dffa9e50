# Kafka as deployed by Yolean/kubernetes-kafka and its derivatives. An init container copies the
# config from a ConfigMap to an emptyDir and adds the per-broker lines.
#
# Sources: kafka/ in Yolean/kubernetes-kafka.
name: yolean-kafka
title: Yolean Kafka
product: kafka
reference: https://github.com/Yolean/kubernetes-kafka

images:
  - repository: solsson/kafka
version:
  tags: ['^(\d+\.\d+\.\d+)']

starts:
  - {program: kafka-server-start.sh, override: --override}
  - {class: kafka.Kafka, override: --override}

ports:
  client: 9092
  outside: 9094
serviceLinks: ignored
