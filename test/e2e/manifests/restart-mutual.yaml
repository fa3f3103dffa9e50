# Makes the nodes of restart-joining.yaml unreachable without a sidecar.
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: {name: kafka}
spec:
  host: kafka.{{.Namespace}}.svc.cluster.local
  trafficPolicy:
    tls: {mode: ISTIO_MUTUAL}
