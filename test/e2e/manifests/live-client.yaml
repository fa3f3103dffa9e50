# A workload whose config names the brokers.
apiVersion: apps/v1
kind: Deployment
metadata: {name: till}
spec:
  selector:
    matchLabels: {app: till}
  template:
    metadata:
      labels: {app: till}
    spec:
      serviceAccountName: alice
      enableServiceLinks: false
      terminationGracePeriodSeconds: 1
      containers:
        - name: client
          image: apache/kafka:{{.Version}}
          command: [tail, -f, /dev/null]
          env:
            - {name: KAFKA_BOOTSTRAP_SERVERS, value: "{{.Bootstrap}}"}
