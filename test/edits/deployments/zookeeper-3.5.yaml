# An old ZooKeeper from Bitnami's image, which is told its servers by name.
apiVersion: v1
kind: Namespace
metadata:
  name: events
  labels:
    istio-injection: enabled
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: zookeeper
  namespace: events
spec:
  serviceName: zookeeper-headless
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app: zookeeper
  template:
    metadata:
      labels:
        app: zookeeper
      annotations:
        proxy.istio.io/config: |
          holdApplicationUntilProxyStarts: true
    spec:
      enableServiceLinks: false
      serviceAccountName: zookeeper
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1001
        fsGroup: 1001
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchExpressions:
                  - key: app
                    operator: In
                    values: [zookeeper]
      containers:
        - name: zookeeper
          image: bitnami/zookeeper:3.5.7@sha256:5f4a2d2f0c2b3e6b6b1f7f6f3a3b2b1a0d9c8e7f6a5b4c3d2e1f0a9b8c7d6e5f
          command: [/bin/bash, -c]
          args:
            - |
              export ZOO_SERVER_ID=$((${HOSTNAME##*-} + 1))
              exec /opt/bitnami/scripts/zookeeper/entrypoint.sh /opt/bitnami/scripts/zookeeper/run.sh
          env:
            - name: ZOO_SERVERS
              value: zookeeper-0.zookeeper-headless.events.svc.cluster.local:2888:3888,zookeeper-1.zookeeper-headless.events.svc.cluster.local:2888:3888,zookeeper-2.zookeeper-headless.events.svc.cluster.local:2888:3888
            - name: ALLOW_ANONYMOUS_LOGIN
              value: "yes"
            - name: ZOO_LISTEN_ALLIPS_ENABLED
              value: "yes"
            - name: ZOO_MAX_CLIENT_CNXNS
              value: "0"
            - name: ZOO_4LW_COMMANDS_WHITELIST
              value: ruok, srvr
            - name: ZOO_ENABLE_ADMIN_SERVER
              value: "no"
            - name: ZOO_AUTOPURGE_INTERVAL
              value: "24"
          ports:
            - name: tcp-client
              containerPort: 2181
            - name: tcp-quorum
              containerPort: 2888
            - name: tcp-election
              containerPort: 3888
          readinessProbe:
            exec:
              command: [/bin/sh, -c, 'echo ruok | nc -w 2 localhost 2181 | grep imok']
          resources:
            requests:
              cpu: 500m
              memory: 1Gi
            limits:
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /bitnami/zookeeper
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
---
# For StatefulSet events/zookeeper: ZooKeeper treats any client on port 2888, 3888 as a quorum
# member, so only the members' service account is allowed. Sidecars read cluster.local as the mesh's
# trust domain; ambient mode needs the real one. [companions/authorization-policy]
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  name: zookeeper-quorum
  namespace: events
  labels:
    app.kubernetes.io/managed-by: sluice
spec:
  selector:
    matchLabels:
      app: zookeeper
  action: DENY
  rules:
  - from:
    - source:
        notPrincipals:
        - cluster.local/ns/events/sa/zookeeper
    to:
    - operation:
        ports:
        - '2888'
        - '3888'
---
# For StatefulSet events/zookeeper: if a follower connects before the leader listens on port 2888,
# the proxy accepts and then closes the connection, and the election takes half a minute instead of
# five seconds. Applies to Istio 1.28 and later, whose proxies can back off between attempts.
# [companions/election-retry]
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  name: zookeeper-election-retry
  namespace: events
  labels:
    app.kubernetes.io/managed-by: sluice
spec:
  workloadSelector:
    labels:
      app: zookeeper
  configPatches:
  - applyTo: NETWORK_FILTER
    match:
      context: SIDECAR_INBOUND
      listener:
        filterChain:
          destinationPort: 2888
          filter:
            name: envoy.filters.network.tcp_proxy
      proxy:
        proxyVersion: ^1\.(2[89]|[3-9][0-9])([^0-9]|$)
    patch:
      operation: MERGE
      value:
        name: envoy.filters.network.tcp_proxy
        typed_config:
          '@type': type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
          backoff_options:
            base_interval: 0.2s
            max_interval: 1s
          max_connect_attempts: 15
---
apiVersion: v1
kind: Service
metadata:
  name: zookeeper-headless
  namespace: events
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app: zookeeper
  ports:
    - name: tcp-client
      port: 2181
    - name: tcp-quorum
      port: 2888
    - name: election
      port: 3888
      appProtocol: tcp
---
apiVersion: v1
kind: Service
metadata:
  name: zookeeper
  namespace: events
spec:
  selector:
    app: zookeeper
  ports:
    - name: tcp-client
      port: 2181
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: zookeeper
  namespace: events
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: zookeeper
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  name: zookeeper-headless
  namespace: events
spec:
  host: zookeeper-headless.events.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  name: default
  namespace: events
spec:
  mtls:
    mode: STRICT
