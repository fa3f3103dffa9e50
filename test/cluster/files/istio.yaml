apiVersion: install.istio.io/v1alpha1
kind: IstioOperator
spec:
  profile: minimal
  hub: {{.Hub}}
  tag: {{.IstioVersion}}
  meshConfig:
    accessLogFile: /dev/stdout
  values:
    global:
      imagePullPolicy: Never
      proxy:
        resources: {requests: {cpu: 10m, memory: 40Mi}}
    # The Envoy of PyPI lacks Istio's own filters. Without these settings it would
    # reject every listener.
    telemetry: {enabled: false}
    pilot:
      autoscaleEnabled: false
      resources: {requests: {cpu: 50m, memory: 128Mi}}
      env:
        PILOT_ENABLE_METADATA_EXCHANGE: "false"
        PILOT_ENABLE_ALPN_FILTER: "false"
        # Sidecars accept HBONE if their pod asks for it; see hbone.yaml. There is no ztunnel.
        PILOT_ENABLE_AMBIENT: "true"
