# An ingress gateway. Its Service and routes belong to the scenarios.
apiVersion: v1
kind: ServiceAccount
metadata: {name: gateway}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: gateway}
spec:
  selector: {matchLabels: {app: gateway}}
  template:
    metadata:
      labels: {app: gateway, istio: kafka-gateway, sidecar.istio.io/inject: "true"}
      annotations: {inject.istio.io/templates: gateway}
    spec:
      serviceAccountName: gateway
      terminationGracePeriodSeconds: 1
      containers:
        - {name: istio-proxy, image: auto, imagePullPolicy: IfNotPresent}
