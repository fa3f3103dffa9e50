# One Kafka node without a sidecar, and two clients. The ConfigMaps and the certificate come from the test.
apiVersion: v1
kind: ServiceAccount
metadata: {name: kafka, namespace: kafka}
---
apiVersion: v1
kind: Service
metadata: {name: kafka, namespace: kafka}
spec:
  selector: {app: kafka}
  ports:
    - {name: tcp-tokens, port: 9093}
---
apiVersion: v1
kind: Pod
metadata: {name: kafka, namespace: kafka, labels: {app: kafka}}
spec:
  serviceAccountName: kafka
  enableServiceLinks: false
  terminationGracePeriodSeconds: 1
  containers:
    - name: kafka
      image: apache/kafka:4.3.1
      env:
        - {name: KAFKA_OPTS, value: "-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=https://kubernetes.default.svc/openid/v1/jwks"}
      readinessProbe:
        tcpSocket: {port: 9093}
        periodSeconds: 2
      volumeMounts:
        - {name: config, mountPath: /mnt/shared/config}
        - {name: tls, mountPath: /tls}
  volumes:
    - {name: config, configMap: {name: kafka}}
    - {name: tls, secret: {secretName: tls}}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: checkout, namespace: shop}
---
apiVersion: v1
kind: Pod
metadata: {name: checkout, namespace: shop}
spec:
  serviceAccountName: checkout
  terminationGracePeriodSeconds: 1
  containers:
    - name: client
      image: apache/kafka:4.3.1
      command: [tail, -f, /dev/null]
      env:
        - {name: KAFKA_BOOTSTRAP_SERVERS, value: "kafka.kafka:9093"}
        - {name: KAFKA_OPTS, value: "-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=file:///token/kafka,file:///token/vault"}
      volumeMounts:
        - {name: config, mountPath: /config}
        - {name: token, mountPath: /token}
  volumes:
    - {name: config, configMap: {name: client}}
    - name: token
      projected:
        sources:
          - serviceAccountToken: {path: kafka, audience: kafka, expirationSeconds: 600}
          - serviceAccountToken: {path: vault, audience: vault}
          - configMap: {name: kafka-ca}
