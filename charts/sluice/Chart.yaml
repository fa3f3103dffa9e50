apiVersion: v2
name: sluice
type: application
description: An admission webhook that makes Kafka and ZooKeeper pods work in an Istio mesh
version: 0.1.0
appVersion: 0.1.0
# Match conditions and ValidatingAdmissionPolicy became stable in 1.30.
kubeVersion: ">=1.30.0-0"
home: https://github.com/sluice-dev/sluice
sources:
  - https://github.com/sluice-dev/sluice
keywords: [kafka, zookeeper, istio, admission-webhook]
annotations:
  artifacthub.io/license: Apache-2.0
  artifacthub.io/operator: "false"
