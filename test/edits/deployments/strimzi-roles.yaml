# A Strimzi cluster with mesh identity, whose ACLs follow Roles.
apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata: {name: bus, namespace: kafka}
spec:
  kafka:
    version: 4.3.1
    config: {sluice.identity.trust.domains: cluster.local}
    listeners:
      - name: mesh
        port: 9092
        type: internal
        tls: true
        authentication:
          type: custom
          sasl: false
          listenerConfig:
            ssl.engine.factory.class: dev.sluice.kafka.MeshIdentitySslEngineFactory
            principal.builder.class: dev.sluice.kafka.MeshPrincipalBuilder
    authorization:
      type: simple
      superUsers: [spiffe://cluster.local/ns/sluice-system/sa/sluice-rbac-sync]
    template:
      pod:
        metadata:
          annotations: {sluice.dev/principal-builder: enforce, sluice.dev/plug-in-needed: "true"}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: orders, namespace: kafka}
rules:
- {apiGroups: [kafka.sluice.dev], resources: [topics], resourceNames: [orders], verbs: [write]}
