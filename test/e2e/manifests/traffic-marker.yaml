# The endpoint of the Service that shows how far config changes have propagated.
apiVersion: v1
kind: Pod
metadata:
  name: marker
  labels: {app: marker, sidecar.istio.io/inject: "false"}
spec:
  terminationGracePeriodSeconds: 1
  containers:
    - name: marker
      image: apache/kafka:{{.Version}}
      command: [nc, -dkl, "7000"]
