# An application in ambient mode, and the waypoint of its namespace.
apiVersion: v1
kind: Namespace
metadata:
  name: shop
  labels:
    istio.io/dataplane-mode: ambient
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: checkout
  namespace: shop
spec:
  selector:
    matchLabels:
      app: checkout
  template:
    metadata:
      labels:
        app: checkout
      annotations:
        sluice.dev/wait-for: kafka.events:9092
        kubectl.kubernetes.io/default-container: checkout
    spec:
      serviceAccountName: checkout
      containers:
        - name: checkout
          image: registry.example.org/checkout:1.4.0
          ports:
            - containerPort: 15020 # only sidecars use this port
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: orders, namespace: shop}
rules:
  - {apiGroups: [kafka.sluice.dev], resources: [topics], resourceNames: [shop.orders], verbs: [write]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: orders, namespace: shop}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: orders}
subjects:
  - {kind: ServiceAccount, name: checkout}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: layer7, namespace: shop}
spec:
  gatewayClassName: istio-waypoint
  listeners: [{name: mesh, port: 15008, protocol: HBONE}]
