# Three ZooKeeper servers from the official image, in a mesh that delivers to localhost.
apiVersion: v1
kind: ConfigMap
metadata:
  name: istio
  namespace: istio-system
data:
  mesh: |
    inboundTrafficPolicy:
      mode: LOCALHOST
---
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
        runAsUser: 1000
        fsGroup: 1000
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
          image: zookeeper:3.9.4@sha256:fd83e1dcb3b1ba7e0fbd2f8c9b7a5a11cbfab2f4d7f3a3e7e8c6ae3a14e25a4c
          command: [/bin/sh, -c]
          args:
            - |
              export ZOO_MY_ID=$((${HOSTNAME##*-} + 1))
              exec /docker-entrypoint.sh zkServer.sh start-foreground
          env:
            - name: ZOO_SERVERS
              value: >-
                server.1=zookeeper-0.zookeeper-headless.events.svc.cluster.local:2888:3888;2181
                server.2=zookeeper-1.zookeeper-headless.events.svc.cluster.local:2888:3888;2181
                server.3=zookeeper-2.zookeeper-headless.events.svc.cluster.local:2888:3888;2181
            - name: ZOO_CFG_EXTRA
              value: quorumListenOnAllIPs=true
            - name: ZOO_MAX_CLIENT_CNXNS
              value: "0"
            - name: ZOO_AUTOPURGE_PURGEINTERVAL
              value: "24"
            - name: ZOO_4LW_COMMANDS_WHITELIST
              value: ruok,srvr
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
              mountPath: /data
            - name: data-log
              mountPath: /datalog
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
    - metadata:
        name: data-log
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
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
apiVersion: v1
kind: Service
metadata:
  name: zookeeper-headless
  namespace: events
spec:
  clusterIP: None
  selector:
    app: zookeeper
  ports:
    - name: tcp-client
      port: 2181
    - name: tcp-quorum
      port: 2888
    - name: tcp-election
      port: 3888
  publishNotReadyAddresses: true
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
