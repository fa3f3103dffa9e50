package sluice.mesh

# METADATA
# title: A Job never completes because of its sidecar
# description: |
#   A Job completes when all of its pod's containers exit, and a classic sidecar never exits.
# custom:
#   rule: mesh/job-never-completes
#   severity: error
#   subjects: [job]
#   modes: [sidecar]
#   symptom: |
#     create-topics-7x2lq  1/2     NotReady   0          26m
#     Error: INSTALLATION FAILED: failed post-install: timed out waiting for the condition
#   cause: |
#     The Job creates its topics or ACLs, but istio-proxy keeps running. Helm waits on the Job
#     if it is a hook, and a CronJob with concurrencyPolicy Forbid never runs again. If the
#     sidecar type is unknown, the severity is info. Native sidecars are the default from Istio
#     1.27 on Kubernetes 1.33.
#   fix: |
#     Annotate the pod with sidecar.istio.io/nativeSidecar: "true", which requires Kubernetes
#     1.29 or later, or end the last command with curl -fsS -X POST
#     localhost:15020/quitquitquit. If the Job does not connect to anything in the mesh, label
#     it sidecar.istio.io/inject: "false".
#   versions: All Istio versions, with classic sidecars.
#   source: https://github.com/istio/istio/issues/11045
findings contains {
	"rule": "mesh/job-never-completes",
	"fact": "sidecar",
	"message": "this Job never completes: istio-proxy keeps running after the other containers exit",
} if {
	input.sidecar == "classic"
	input.quits_proxy == false
	input.in_mesh != "no"
}

findings contains {
	"rule": "mesh/job-never-completes",
	"fact": "sidecar",
	"severity": "info",
	"message": "this Job only completes if istio-proxy is a native sidecar, which the pod does not request",
} if {
	input.sidecar == "unknown"
	input.quits_proxy == false
	input.in_mesh == "yes"
}
