# A mesh that is installed with Istio's ambient profile, in which all pods still have sidecars.
# For your own cluster, sluice context export prints it, and the namespaces.
apiVersion: v1
kind: ConfigMap
metadata: {name: istio, namespace: istio-system}
data:
  mesh: |
    trustDomain: example.org
    defaultConfig:
      proxyMetadata: {ISTIO_META_ENABLE_HBONE: "true"}
