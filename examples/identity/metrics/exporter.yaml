# A patch for the StatefulSet, for `kubectl patch --patch-file`. It starts the JMX exporter in each node.
spec:
  template:
    metadata:
      annotations:
        # Istio merges these metrics with the sidecar's, and serves both without mTLS on port 15020.
        prometheus.io/scrape: "true"
        prometheus.io/port: "9404"
        prometheus.io/path: /metrics
    spec:
      containers:
        - name: kafka
          env:
            - {name: KAFKA_OPTS, value: "-javaagent:/var/lib/kafka/data/jmx-exporter.jar=9404:/etc/jmx-exporter/jmx-exporter.yaml"}
          volumeMounts:
            - {name: jmx-exporter, mountPath: /etc/jmx-exporter}
      volumes:
        - name: jmx-exporter
          configMap: {name: jmx-exporter}
