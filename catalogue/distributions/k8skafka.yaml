# The Kafka image from the Kubernetes contrib repository, which is configured entirely with
# --override.
#
# Sources: statefulsets/kafka in kubernetes-retired/contrib.
name: k8skafka
title: Kubernetes contrib Kafka (k8skafka)
product: kafka
reference: https://github.com/kubernetes-retired/contrib/tree/master/statefulsets/kafka

images:
  - repository: k8skafka

starts:
  - {program: kafka-server-start.sh, override: --override}

ports:
  client: 9093
serviceLinks: ignored
