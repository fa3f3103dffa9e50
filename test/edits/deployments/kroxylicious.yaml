# An application with a Kroxylicious sidecar: once as the Istio and Kroxylicious
# webhooks leave its pod, and once with the sidecar in the manifest.
apiVersion: v1
kind: Namespace
metadata:
  name: shop
  labels:
    istio-injection: enabled
    sidecar.kroxylicious.io/injection: enabled
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  name: default
  namespace: shop
spec:
  mtls:
    mode: STRICT
---
apiVersion: v1
kind: Pod
metadata:
  name: checkout
  namespace: shop
  annotations:
    traffic.sidecar.istio.io/excludeInboundPorts: "9082"
    sidecar.kroxylicious.io/config-generation: "1"
spec:
  serviceAccountName: checkout
  initContainers:
    - name: istio-proxy
      image: docker.io/istio/proxyv2:1.99.1
      restartPolicy: Always
    - name: kroxylicious-proxy
      image: quay.io/kroxylicious/proxy:0.23.0
      restartPolicy: Always
      args: [--config, /opt/kroxylicious/config/proxy-config.yaml]
      ports:
        - name: management
          containerPort: 9082
      startupProbe:
        httpGet:
          path: /livez
          port: management
  containers:
    - name: checkout
      image: registry.example.com/checkout:7
      env:
        - name: KAFKA_BOOTSTRAP_SERVERS
          value: localhost:9092
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: invoices
  namespace: shop
spec:
  selector:
    matchLabels:
      app: invoices
  template:
    metadata:
      labels:
        app: invoices
      annotations:
        sidecar.istio.io/nativeSidecar: "true"
    spec:
      initContainers:
        - name: kroxylicious-proxy
          image: quay.io/kroxylicious/proxy:0.23.0 # by hand
          restartPolicy: Always
          startupProbe: # of invoices
            tcpSocket:
              port: 9190
      containers:
        - name: invoices
          image: registry.example.com/invoices:3
