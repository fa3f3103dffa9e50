# Three ZooKeeper servers that encrypt their quorum themselves, on ports that the proxies leave alone.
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
        traffic.sidecar.istio.io/excludeInboundPorts: "2888,3888"
        traffic.sidecar.istio.io/excludeOutboundPorts: "2888,3888"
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
          image: zookeeper:3.8.4@sha256:0d2b6ab9b9a1ee7a4bb1d5e6d7f2f3b6d8e9a0c1b2d3e4f5061728394a5b6c7d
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
              value: >-
                sslQuorum=true
                quorumListenOnAllIPs=true
                serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory
                ssl.quorum.keyStore.location=/tls/keystore.p12
                ssl.quorum.keyStore.passwordPath=/tls/password
                ssl.quorum.trustStore.location=/tls/truststore.p12
                ssl.quorum.trustStore.passwordPath=/tls/password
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
              command: [zkServer.sh, status]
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
            - name: tls
              mountPath: /tls
              readOnly: true
      volumes:
        - name: tls
          secret:
            secretName: zookeeper-quorum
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
# For StatefulSet events/zookeeper: its serviceName refers to this headless Service, which is not in
# the manifests. Do not commit it if it is defined elsewhere. [companions/service]
apiVersion: v1
kind: Service
metadata:
  name: zookeeper-headless
  namespace: events
  labels:
    app.kubernetes.io/managed-by: sluice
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
  - name: tcp-quorum-3888
    port: 3888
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
