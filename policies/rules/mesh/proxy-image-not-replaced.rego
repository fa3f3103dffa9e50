package sluice.mesh

# METADATA
# title: A pod has an istio-proxy container with the image auto, and is not injected
# description: |
#   A container named istio-proxy with the image auto customizes the sidecar that Istio injects. If
#   injection is off, nothing replaces the image, and the pod never becomes ready.
# custom:
#   rule: mesh/proxy-image-not-replaced
#   severity: error
#   subjects: [broker, controller, zookeeper, connect, mirrormaker, schema-registry, cruise-control, bridge, client]
#   modes: [ambient, none]
#   since: "0.2"
#   proves: outage
#   symptom: |
#     Failed to pull image "auto": failed to pull and unpack image "docker.io/library/auto:latest": pull access denied
#   signs:
#     - 'Failed to pull image "auto"'
#   cause: |
#     This usually happens when a namespace moves from istio-injection=enabled to ambient mode.
#     `sluice inject --istio-version` also writes such a container for brokers with mesh identity.
#     If your injector covers namespaces without a label, waive the finding.
#   fix: |
#     To keep the sidecar, label the pod template with sidecar.istio.io/inject: "true", or with
#     istio.io/rev if you use revisions. `sluice inject` does that for brokers with mesh identity.
#     Otherwise remove the container.
#   versions: Istio 1.9 and later.
#   source: https://istio.io/latest/docs/reference/config/analysis/ist0147/
findings contains {
	"rule": "mesh/proxy-image-not-replaced",
	"fact": "proxy_stub",
	"message": "the pod never becomes ready: injection is off, so nothing replaces the image auto",
} if {
	input.proxy_stub == true
	input.in_mesh == "no"
}
