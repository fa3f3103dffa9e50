apiVersion: v2
name: sluice
type: application
description: An admission webhook that makes Kafka and ZooKeeper pods work in an Istio mesh
# make generate writes both versions. appVersion is the release's tag, and the default image tag.
version: 0.4.0
appVersion: v0.4.0
# Match conditions and ValidatingAdmissionPolicy became stable in 1.30.
kubeVersion: ">=1.30.0-0"
home: https://github.com/sluice-dev/sluice
sources:
  - https://github.com/sluice-dev/sluice
keywords: [kafka, zookeeper, istio, admission-webhook]
annotations:
  artifacthub.io/license: Apache-2.0
  artifacthub.io/operator: "false"
