# Creates the topic, and allows checkout to write and read it. The Job runs under the nodes'
# service account, the only principal with any permissions in a new cluster.
apiVersion: batch/v1
kind: Job
metadata: {name: acls, namespace: kafka}
spec:
  template:
    metadata:
      annotations:
        sidecar.istio.io/nativeSidecar: "true" # a classic sidecar would keep the Job from completing
    spec:
      serviceAccountName: kafka
      restartPolicy: OnFailure
      containers:
        - name: acls
          image: apache/kafka:4.3.1
          command: [/bin/sh, -ec]
          args:
            - |
              /opt/kafka/bin/kafka-topics.sh --bootstrap-server bootstrap.kafka:9092 \
                --create --if-not-exists --topic orders --partitions 3
              /opt/kafka/bin/kafka-acls.sh --bootstrap-server bootstrap.kafka:9092 \
                --add --allow-principal User:spiffe://cluster.local/ns/shop/sa/checkout \
                --producer --consumer --topic orders --group checkout
