{{- include "sluice.values" . -}}
{{- $everywhere := (.Values.shutdownOrder).closeIdleTunnels }}
{{- if or $everywhere (and .Values.settings.identity.ports .Values.identity.filters) }}
# Makes sidecars that wait for their last connection close HBONE tunnels that carry none. Keep in
# sync with package proxyconfig.
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  name: {{ include "sluice.name" . }}-idle-tunnels
  namespace: {{ .Values.settings.mesh.rootNamespace }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
spec:
  {{- if not $everywhere }}
  workloadSelector:
    labels:
      sluice.dev/close-idle-tunnels: "true"
  {{- end }}
  configPatches:
    - applyTo: NETWORK_FILTER
      match:
        context: SIDECAR_INBOUND
        proxy:
          metadata:
            EXIT_ON_ZERO_ACTIVE_CONNECTIONS: "true"
        listener:
          name: connect_terminate
          filterChain:
            filter:
              name: envoy.filters.network.http_connection_manager
      patch:
        operation: MERGE
        value:
          typed_config:
            "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
            common_http_protocol_options:
              idle_timeout: 5s
{{- end }}
