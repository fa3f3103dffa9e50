package identity

import (
	"fmt"
	"regexp"
	"strings"
)

const highestPort = 65535

// namespaceName matches a Kubernetes namespace name (an RFC 1123 label).
var namespaceName = regexp.MustCompile(`^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$`)

// filter is the EnvoyFilter template. Its arguments are the namespace, name, label, port, both TLV
// types, the secret variable and the label value. Every part proved necessary with real proxies:
//
//   - The client certificate is available only after the TLS handshake, so the upstream
//     connection waits for it. That mode requires max_early_data_bytes, even if it is 0.
//   - The TLVs are set on tcp_proxy, because the transport socket evaluates its own without
//     access to the client certificate. The socket must be configured to pass them through.
//   - Envoy formats a missing value as a hyphen, which the broker rejects.
const filter = `apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  name: %[2]s
  namespace: %[1]s
  labels:
    app.kubernetes.io/managed-by: sluice
spec:
  workloadSelector:
    labels:
      %[3]s: %[8]s
  configPatches:
    - applyTo: NETWORK_FILTER
      match:
        context: SIDECAR_INBOUND
        listener:
          filterChain:
            destinationPort: %[4]d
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
              - type: %[5]d
                format_string:
                  text_format_source:
                    inline_string: "%%DOWNSTREAM_PEER_URI_SAN%%"
              - type: %[6]d
                format_string:
                  text_format_source:
                    inline_string: "%%ENVIRONMENT(%[7]s)%%"
    - applyTo: CLUSTER
      match:
        context: SIDECAR_INBOUND
        cluster:
          portNumber: %[4]d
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
                  tlv_type: [%[5]d, %[6]d]
              transport_socket:
                name: envoy.transport_sockets.raw_buffer
                typed_config:
                  "@type": type.googleapis.com/envoy.extensions.transport_sockets.raw_buffer.v3.RawBuffer
`

// LeastHBONEIstio is the first Istio version that passes the identity of ambient clients safely.
// Earlier ones pool the connections behind tunnels by address rather than by identity, and take that
// address from X-Forwarded-For. Two tunnels with the same address then share the first one's identity.
const LeastHBONEIstio = "1.29.2"

// hboneVersions matches the proxies from LeastHBONEIstio on, and builds without a release version.
const hboneVersions = `^([^1]|1\.29\.([2-9]|[1-9][0-9])|1\.[3-9][0-9]|1\.[1-9][0-9][0-9])`

var hboneVersion = regexp.MustCompile(hboneVersions)

// TooOldForHBONE reports whether HBONEFilter skips a proxy version, such as "1.29.1". It is false for
// an empty version.
func TooOldForHBONE(version string) bool { return version != "" && !hboneVersion.MatchString(version) }

// hboneFilter is the template of the second EnvoyFilter, with the same arguments. A tunnel ends at
// the listener connect_terminate, which hands each connection to main_internal without TLS, and the
// client's identity in the filter state that Istio's own authorization uses.
//
//   - It is a separate object because the admission policy of earlier releases denies editing the
//     first, and because an edit would drain the connections of sidecar clients.
//   - MERGE appends TLVs, and the plugin rejects two different IDs. So this patch comes first and
//     renames tcp_proxy, which the first filter's patch then does not match on main_internal.
//   - It relies on the first filter's cluster patch. Alone, it makes the sidecar send no header.
const hboneFilter = `apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  name: %[2]s
  namespace: %[1]s
  labels:
    app.kubernetes.io/managed-by: sluice
spec:
  priority: -1
  workloadSelector:
    labels:
      %[3]s: %[8]s
  configPatches:
    - applyTo: NETWORK_FILTER
      match:
        context: SIDECAR_INBOUND
        proxy:
          proxyVersion: '` + hboneVersions + `'
        listener:
          name: main_internal
          filterChain:
            destinationPort: %[4]d
            filter:
              name: envoy.filters.network.tcp_proxy
      patch:
        operation: MERGE
        value:
          name: sluice.tcp_proxy
          typed_config:
            "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
            proxy_protocol_tlvs:
              - type: %[5]d
                format_string:
                  text_format_source:
                    inline_string: "%%FILTER_STATE(io.istio.peer_principal:PLAIN)%%"
              - type: %[6]d
                format_string:
                  text_format_source:
                    inline_string: "%%ENVIRONMENT(%[7]s)%%"
`

// Filter returns the YAML of the EnvoyFilter that makes the sidecars of pods with the port's label
// send a PROXY header on each connection to that port. In the mesh's root namespace it applies to
// all namespaces.
func Filter(port int, namespace string) (string, error) {
	return renderFilter(filter, FilterName(port), port, namespace)
}

// HBONEFilter returns the YAML of the EnvoyFilter that puts the identity of ambient clients in the
// header. It needs Filter for the same port, and does nothing on a sidecar that does not accept HBONE.
func HBONEFilter(port int, namespace string) (string, error) {
	return renderFilter(hboneFilter, HBONEFilterName(port), port, namespace)
}

func renderFilter(template, name string, port int, namespace string) (string, error) {
	if err := checkPort(port); err != nil {
		return "", err
	}
	if err := checkNamespace(namespace); err != nil {
		return "", err
	}
	return fmt.Sprintf(template, namespace, name, Label(port), port, idTLV, secretTLV, SecretVariable, LabelValue), nil
}

func checkPort(port int) error {
	if port < 1 || port > highestPort {
		return fmt.Errorf("invalid port %d: must be from 1 to %d", port, highestPort)
	}
	return nil
}

func checkNamespace(namespace string) error {
	if !namespaceName.MatchString(namespace) {
		return fmt.Errorf("invalid namespace name %q: use at most 63 lowercase letters, digits and hyphens", strings.ToValidUTF8(namespace, "?"))
	}
	return nil
}
