# Strimzi brokers behind an Istio gateway with TLS passthrough.
apiVersion: v1
kind: Namespace
metadata:
  name: edge
---
apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata:
  name: events
  namespace: edge
spec:
  kafka:
    version: 4.1.0
    listeners:
      - name: inside
        port: 9093
        type: internal
        tls: true
        authentication:
          type: tls
      - name: outside
        port: 9094
        type: cluster-ip
        tls: true
        authentication:
          type: tls
        configuration:
          brokers:
            - broker: 0
              advertisedHost: kafka-0.example.org
              advertisedPort: 9094
            - broker: 1
              advertisedHost: kafka-1.example.org
              advertisedPort: 9094
    authorization:
      type: simple
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  name: events
  namespace: edge
spec:
  selector:
    istio: ingress
  servers:
    - port:
        number: 9094
        name: tls-kafka
        protocol: TLS
      tls:
        mode: PASSTHROUGH
      hosts: ["*.example.org"]
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  name: events
  namespace: edge
spec:
  hosts: ["*.example.org"]
  gateways: [events]
  tls:
    - match:
        - sniHosts: [kafka.example.org]
      route:
        - destination:
            host: events-kafka-outside-bootstrap
            port:
              number: 9094
    - match:
        - sniHosts: [kafka-0.example.org]
      route:
        - destination:
            host: events-brokers-outside-0
            port:
              number: 9094
    - match:
        - sniHosts: [kafka-1.example.org]
      route:
        - destination:
            host: events-brokers-outside-1
            port:
              number: 9094
