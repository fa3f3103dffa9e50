# The east-west gateway of network north, as Istio's samples/multicluster installs it.
apiVersion: v1
kind: Pod
metadata:
  name: gateway
  labels: {istio: eastwestgateway, topology.istio.io/network: north}
  annotations: {inject.istio.io/templates: gateway}
spec:
  terminationGracePeriodSeconds: 1
  containers:
    - {name: istio-proxy, image: auto, imagePullPolicy: IfNotPresent}
---
apiVersion: v1
kind: Service
metadata:
  name: gateway
  labels: {topology.istio.io/network: north}
spec:
  type: LoadBalancer
  allocateLoadBalancerNodePorts: false
  selector: {istio: eastwestgateway}
  ports:
    - {name: tls, port: 15443}
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata: {name: cross-network}
spec:
  selector: {istio: eastwestgateway}
  servers:
    - port: {number: 15443, name: tls, protocol: TLS}
      tls: {mode: AUTO_PASSTHROUGH}
      hosts: ["*.local"]
{{- range .Networks }}
---
# istiod only builds a name table for a proxy that asks for DNS capture.
apiVersion: v1
kind: Pod
metadata:
  name: names-{{.}}
  labels: {topology.istio.io/network: {{.}}}
spec:
  terminationGracePeriodSeconds: 1
  containers:
    - {name: client, image: "apache/kafka:{{$.Version}}", command: [tail, -f, /dev/null]}
    - {name: istio-proxy, image: auto, imagePullPolicy: IfNotPresent, env: [{name: ISTIO_META_DNS_CAPTURE, value: "true"}]}
{{- end }}
