# For StatefulSet events/kafka: without it, the proxy accepts unauthenticated plaintext from any
# client. A client outside the mesh, such as Prometheus, needs its port in portLevelMtls.
# [companions/peer-authentication]
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  name: kafka
  namespace: events
  labels:
    app.kubernetes.io/managed-by: sluice
spec:
  selector:
    matchLabels:
      app: kafka
  mtls:
    mode: STRICT
---
# For StatefulSet events/kafka: according to the manifests, only these service accounts need to
# connect. [companions/client-policy]
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  name: kafka-clients
  namespace: events
  labels:
    app.kubernetes.io/managed-by: sluice
spec:
  selector:
    matchLabels:
      app: kafka
  action: DENY
  rules:
  - from:
    - source:
        notPrincipals:
        - example.org/ns/events/sa/kafka
        - example.org/ns/shop/sa/checkout
    to:
    - operation:
        ports:
        - '9092'
  - from:
    - source:
        notPrincipals:
        - example.org/ns/events/sa/kafka
    to:
    - operation:
        ports:
        - '9093'
---
# For StatefulSet events/kafka: a client whose proxy discovers headless Service kafka-nodes before
# its pods exist would keep sending plaintext and get connection resets.
# [companions/destination-rule]
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  name: kafka-nodes
  namespace: events
  labels:
    app.kubernetes.io/managed-by: sluice
spec:
  host: kafka-nodes
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
