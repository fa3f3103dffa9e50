# Lets a stock Envoy accept HBONE. The listener exists only in pods that set ISTIO_META_ENABLE_HBONE.
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata: {name: hbone-on-stock-envoy, namespace: istio-system}
spec:
  configPatches:
    # Istio's telemetry filter.
    - applyTo: HTTP_FILTER
      match:
        listener:
          name: connect_terminate
          filterChain:
            filter:
              name: envoy.filters.network.http_connection_manager
              subFilter: {name: waypoint_downstream_peer_metadata}
      patch: {operation: REMOVE}
    # istiod's filter, with Envoy's hashable string in place of Istio's. test/istio checks that
    # istiod writes the same peer principal.
    - applyTo: HTTP_FILTER
      match:
        listener:
          name: connect_terminate
          filterChain:
            filter:
              name: envoy.filters.network.http_connection_manager
              subFilter: {name: connect_authority}
      patch:
        operation: REPLACE
        value:
          name: connect_authority
          typed_config:
            "@type": type.googleapis.com/envoy.extensions.filters.http.set_filter_state.v3.Config
            on_request_headers:
              - object_key: envoy.filters.listener.original_dst.local_ip
                format_string: {text_format_source: {inline_string: "%REQ(:AUTHORITY)%"}}
                shared_with_upstream: ONCE
              - object_key: envoy.filters.listener.original_dst.remote_ip
                format_string: {text_format_source: {inline_string: "%DOWNSTREAM_REMOTE_ADDRESS%"}}
                shared_with_upstream: ONCE
              - object_key: io.istio.peer_principal
                factory_key: envoy.hashable_string
                format_string: {text_format_source: {inline_string: "%DOWNSTREAM_PEER_URI_SAN%"}}
                shared_with_upstream: ONCE
