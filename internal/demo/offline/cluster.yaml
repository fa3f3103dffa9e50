# The objects that the webhook would read from the cluster.
apiVersion: v1
kind: Namespace
metadata:
  name: events
  labels: {istio-injection: enabled}
---
apiVersion: v1
kind: Service
metadata: {name: zookeeper, namespace: events}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: zookeeper}
  ports:
    - {name: tcp-client, port: 2181}
    - {name: tcp-follower, port: 2888}
    - {name: tcp-election, port: 3888}
---
apiVersion: v1
kind: Service
metadata: {name: kafka, namespace: events}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: kafka}
  ports:
    - {name: tcp-clients, port: 9092}
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: {name: zookeeper, namespace: events}
spec:
  host: zookeeper.events.svc.cluster.local
  trafficPolicy:
    tls: {mode: ISTIO_MUTUAL}
