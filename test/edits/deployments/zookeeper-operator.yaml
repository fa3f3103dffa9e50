# Pravega's ZooKeeper operator in its own namespace, and a cluster that requires mTLS.
apiVersion: v1
kind: Namespace
metadata:
  name: operators
  labels:
    istio-injection: enabled
---
apiVersion: v1
kind: Namespace
metadata:
  name: streams
  labels:
    istio-injection: enabled
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: zookeeper-operator
  namespace: operators
spec:
  selector:
    matchLabels:
      name: zookeeper-operator
  template:
    metadata:
      labels:
        name: zookeeper-operator
    spec:
      serviceAccountName: zookeeper-operator
      containers:
        - name: zookeeper-operator
          image: pravega/zookeeper-operator:0.2.15
          command: [zookeeper-operator]
          env:
            - name: WATCH_NAMESPACE
              value: ""
            - name: OPERATOR_NAME
              value: zookeeper-operator
---
apiVersion: zookeeper.pravega.io/v1beta1
kind: ZookeeperCluster
metadata:
  name: zookeeper
  namespace: streams
spec:
  replicas: 3
  pod:
    annotations:
      proxy.istio.io/config: '{"holdApplicationUntilProxyStarts": true}'
  config:
    quorumListenOnAllIPs: true
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  name: default
  namespace: streams
spec:
  mtls:
    mode: STRICT
