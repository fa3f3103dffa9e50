# Sets every key to a non-default value.
mode: shadow
mutators:
  hold-application: enforce
  quorum-listen: shadow
  init-ordering: enforce
  shutdown-order: off # unquoted, which YAML 1.1 reads as a boolean
  principal-builder: shadow
  service-links: "off"
actions:
  denyUpTo: "0.2"
  default: audit
  rules:
    mesh: deny
    mesh/host-port: "off"
  namespaces:
    playground:
      default: "off"
      rules: {security: warn}
waivers:
  - rule: mesh/host-port
    namespace: legacy
    name: kafka
    container: broker
    reason: the old clients, until they have moved
    expires: "2099-12-31"
mesh:
  rootNamespace: mesh-system
  inboundDelivery: localhost
identity:
  ports: [9092, 9093]
  trustDomain: example.org
  image: registry.example.org/sluice:1
  imageVolume: true
  assumeProxy: true
  clients: true
  limits: kafka-limits
  learn: true
  oldProducers: [legacy/gateway, plant/meter.v1]
  partitionACLs: true
  auditLog: true
images:
  registry: mirror.example.com:5000/sluice
  pullSecrets: [mirror]
  wait: ghcr.io/sluice-dev/sluice:v1.2.3
initOrdering:
  timeout: 90s
distributions:
  - name: our-kafka
    title: Our Kafka
    product: kafka
    images: [{repository: team/our-kafka}]
    starts: [{program: start-our-kafka.sh, anywhere: true, readsEnvironment: true}]
    environment:
      sources:
        - variables: {OUR_LISTENERS: listeners, OUR_AUTO: {property: auto.create.topics.enable, "true": "yes", "false": "no"}}
        - rule: {prefix: OUR_, replace: [{from: _, to: .}]}
    serviceLinks: ignored
reviewChanges: true
roles:
  namespaces: [kafka]
  controller: sluice-system/sluice-rbac-sync
