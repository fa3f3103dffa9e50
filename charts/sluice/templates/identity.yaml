{{- include "sluice.values" . -}}
{{- if and .Values.settings.identity.ports .Values.identity.filters }}
{{- range .Values.settings.identity.ports }}
---
# Makes the sidecars of labeled pods send the client's identity. Keep in sync with identity.Filter.
# Upgrades and uninstalls never delete a filter, because brokers may depend on it.
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  name: sluice-identity-{{ . | int }}
  namespace: {{ $.Values.settings.mesh.rootNamespace }}
  labels:
    {{- include "sluice.labels" $ | nindent 4 }}
  annotations:
    {{- include "sluice.keep" $ | nindent 4 }}
spec:
  workloadSelector:
    labels:
      sluice.dev/identity-{{ . | int }}: mesh
  configPatches:
    - applyTo: NETWORK_FILTER
      match:
        context: SIDECAR_INBOUND
        listener:
          filterChain:
            destinationPort: {{ . | int }}
            filter:
              name: envoy.filters.network.tcp_proxy
      patch:
        operation: MERGE
        value:
          name: envoy.filters.network.tcp_proxy
          typed_config:
            "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
            upstream_connect_mode: ON_DOWNSTREAM_TLS_HANDSHAKE
            max_early_data_bytes: 0
            proxy_protocol_tlvs:
              - type: 224
                format_string:
                  text_format_source:
                    inline_string: "%DOWNSTREAM_PEER_URI_SAN%"
              - type: 225
                format_string:
                  text_format_source:
                    inline_string: "%ENVIRONMENT(SLUICE_IDENTITY_SECRET)%"
    - applyTo: CLUSTER
      match:
        context: SIDECAR_INBOUND
        cluster:
          portNumber: {{ . | int }}
      patch:
        operation: MERGE
        value:
          transport_socket:
            name: envoy.transport_sockets.upstream_proxy_protocol
            typed_config:
              "@type": type.googleapis.com/envoy.extensions.transport_sockets.proxy_protocol.v3.ProxyProtocolUpstreamTransport
              config:
                version: V2
                pass_through_tlvs:
                  match_type: INCLUDE
                  tlv_type: [224, 225]
              transport_socket:
                name: envoy.transport_sockets.raw_buffer
                typed_config:
                  "@type": type.googleapis.com/envoy.extensions.transport_sockets.raw_buffer.v3.RawBuffer
---
# Does the same for ambient clients, which connect over HBONE. Keep in sync with identity.HBONEFilter.
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  name: sluice-identity-{{ . | int }}-hbone
  namespace: {{ $.Values.settings.mesh.rootNamespace }}
  labels:
    {{- include "sluice.labels" $ | nindent 4 }}
  annotations:
    {{- include "sluice.keep" $ | nindent 4 }}
spec:
  priority: -1
  workloadSelector:
    labels:
      sluice.dev/identity-{{ . | int }}: mesh
  configPatches:
    - applyTo: NETWORK_FILTER
      match:
        context: SIDECAR_INBOUND
        proxy:
          proxyVersion: '^([^1]|1\.29\.([2-9]|[1-9][0-9])|1\.[3-9][0-9]|1\.[1-9][0-9][0-9])'
        listener:
          name: main_internal
          filterChain:
            destinationPort: {{ . | int }}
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
{{- end }}
{{- end }}
{{- if and .Values.settings.identity.ports .Values.identity.policies }}
---
{{ .Files.Get "files/identity.yaml" }}
{{- end }}
