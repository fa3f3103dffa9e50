package sluice.mesh

# METADATA
# title: A tcpSocket probe always succeeds
# description: |
#   A tcpSocket probe only opens a connection, and istio-proxy accepts it even if the
#   application is not listening. The pod becomes Ready while clients still cannot connect.
# custom:
#   rule: mesh/tcp-probe-always-passes
#   severity: warning
#   subjects: [broker, controller, zookeeper, connect, mirrormaker, schema-registry, cruise-control, bridge, client]
#   modes: [sidecar]
#   about: [tcp_probe]
#   symptom: |
#     upstream connect error or disconnect/reset before headers. reset reason: remote connection failure, transport failure reason: delayed connect error: 111
#     "- - -" 0 UF,URX - - "delayed_connect_error:_111" 0 0 0 - "-" "-" "-" "-" "10.244.0.8:9092" inbound|9092|| - 10.244.0.8:9092 10.244.0.7:41234 - -
#   cause: |
#     Since Istio 1.12, these probes are rewritten so that the sidecar agent connects to the
#     application directly. The annotation sidecar.istio.io/rewriteAppHTTPProbers: "false" or
#     the injector's values disable this. A rolling restart then continues before the previous
#     broker is back. Koperator's nodes are not reported, because they need the annotation; see
#     mesh/operator-replaces-pods.
#   fix: Remove the annotation, or use an exec probe.
#   versions: All Istio versions. Before 1.12, tcpSocket probes are never rewritten.
#   source: https://istio.io/latest/docs/ops/configuration/mesh/app-health-check/
findings contains {
	"rule": "mesh/tcp-probe-always-passes",
	"fact": "tcp_probe",
	"message": sprintf("this %s always succeeds: istio-proxy accepts the connection even if %s is not listening", [input.tcp_probe, input.container]),
} if {
	input.rewrites_probes == false
	input.pod_compared == false
	input.tcp_probe != ""
	input.in_mesh != "no"
}
