apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  name: sluice-identity-9092-hbone
  namespace: istio-system
  labels:
    app.kubernetes.io/managed-by: sluice
spec:
  priority: -1
  workloadSelector:
    labels:
      sluice.dev/identity-9092: mesh
  configPatches:
    - applyTo: NETWORK_FILTER
      match:
        context: SIDECAR_INBOUND
        proxy:
          proxyVersion: '^([^1]|1\.29\.([2-9]|[1-9][0-9])|1\.[3-9][0-9]|1\.[1-9][0-9][0-9])'
        listener:
          name: main_internal
          filterChain:
            destinationPort: 9092
            filter:
              name: envoy.filters.network.tcp_proxy
      patch:
        operation: MERGE
        value:
          name: sluice.tcp_proxy
          typed_config:
            "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
            proxy_protocol_tlvs:
              - type: 224
                format_string:
                  text_format_source:
                    inline_string: "%FILTER_STATE(io.istio.peer_principal:PLAIN)%"
              - type: 225
                format_string:
                  text_format_source:
                    inline_string: "%ENVIRONMENT(SLUICE_IDENTITY_SECRET)%"
