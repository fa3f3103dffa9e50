# Applied to every test namespace: STRICT mTLS, and a DestinationRule so that clients use mTLS
# whichever endpoints their sidecar knew at startup.
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata: {name: strict}
spec:
  mtls: {mode: STRICT}
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: {name: mutual}
spec:
  host: "*.{{.Namespace}}.svc.cluster.local"
  trafficPolicy:
    tls: {mode: ISTIO_MUTUAL}
