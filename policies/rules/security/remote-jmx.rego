package sluice.security

# METADATA
# title: Remote JMX is enabled without authentication
# description: |
#   Anyone who can reach the JMX port can modify the running process and load code into it.
# custom:
#   rule: security/remote-jmx
#   severity: warning
#   subjects: [broker, controller, zookeeper, connect, mirrormaker, schema-registry, cruise-control, bridge, client]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     ZooKeeper remote JMX authenticate set to false
#     java.rmi.server.ExportException: Port already in use: 9999; nested exception is:
#   signs:
#     - 'ZooKeeper remote JMX authenticate set to false'
#     - 'java.rmi.server.ExportException: Port already in use'
#   cause: |
#     The start scripts turn JMX_PORT, KAFKA_JMX_PORT or JMXPORT into a port on all interfaces,
#     without authentication by default. It is often enabled for a metrics exporter in the same
#     pod, which only needs localhost. The second log line appears when a Kafka CLI tool runs in
#     the pod and tries to open the same port.
#   fix: |
#     If JMX is only used within the pod, add -Dcom.sun.management.jmxremote.host=127.0.0.1. For
#     ZooKeeper, add it to SERVER_JVMFLAGS (KAFKA_JMX_OPTS in the Confluent image). For Kafka,
#     add it to KAFKA_JMX_OPTS along with -Dcom.sun.management.jmxremote.authenticate=false and
#     -Dcom.sun.management.jmxremote.ssl=false, which the script then no longer sets. You can
#     also run the exporter as a Java agent, which needs no JMX port. Otherwise require a
#     password and TLS; with Strimzi, set jmxOptions.authentication.
#   versions: All versions.
#   source: https://docs.oracle.com/en/java/javase/17/management/monitoring-and-management-using-jmx-technology.html
findings contains {
	"rule": "security/remote-jmx",
	"fact": "jmx",
	"message": sprintf("the JMX port of %s has no authentication: anyone who can reach it can run arbitrary code", [input.container]),
} if {
	input.jmx == "open"
}
