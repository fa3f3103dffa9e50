package sluice.security

# METADATA
# title: A Java debug port is open to the network
# description: |
#   A debugger can run arbitrary code in the process. This debug port is not limited to
#   localhost and has no authentication.
# custom:
#   rule: security/remote-debugger
#   severity: error
#   subjects: [broker, controller, zookeeper, connect, mirrormaker, schema-registry, cruise-control, bridge, client]
#   modes: [sidecar, ambient, none]
#   about: [debugger]
#   symptom: |
#     Listening for transport dt_socket at address: 5005
#   signs:
#     - 'Listening for transport dt_socket at address:'
#   cause: |
#     A jdwp option, or KAFKA_DEBUG with JAVA_DEBUG_PORT, binds to all interfaces. By default,
#     istio-proxy lets any workload in the mesh connect.
#   fix: |
#     Remove the option. To debug, specify a port without an address, which binds to localhost
#     since Java 9, and use kubectl port-forward.
#   versions: All versions.
#   source: https://docs.oracle.com/en/java/javase/17/docs/specs/jpda/conninv.html
findings contains {
	"rule": "security/remote-debugger",
	"fact": "debugger",
	"message": sprintf("anyone can attach a debugger to %s at %s and run arbitrary code", [input.container, input.debugger]),
} if {
	input.debugger_open == true
}
