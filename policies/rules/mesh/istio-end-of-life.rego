package sluice.mesh

# METADATA
# title: The sidecar's Istio version is end of life
# description: |
#   This Istio version is no longer maintained, so its proxy gets no bug or security fixes.
# custom:
#   rule: mesh/istio-end-of-life
#   severity: warning
#   subjects: [broker, controller, zookeeper, connect, mirrormaker, schema-registry, cruise-control, bridge, client]
#   modes: [sidecar]
#   symptom: |
#     data plane version: 1.20.8 (12 proxies)
#     data plane version: 1.14.6 (3 proxies)
#   signs:
#     - 'data plane version: 1.2'
#     - 'data plane version: 1.1'
#   cause: |
#     A sidecar is only upgraded when its pod restarts, and stateful pods often run for months
#     after a control plane upgrade. Image scanners then report Envoy vulnerabilities.
#   fix: Upgrade to a supported Istio version, and then restart the pods one at a time.
#   versions: Versions that Istio's support page lists as end of life, including 1.29 and older.
#   source: https://istio.io/latest/docs/releases/supported-releases/
findings contains {
	"rule": "mesh/istio-end-of-life",
	"fact": "istio_version",
	"message": sprintf("the sidecar runs Istio %s, which is end of life", [input.istio_version]),
} if {
	input.istio_age == "ended"
	input.in_mesh != "no"
}
