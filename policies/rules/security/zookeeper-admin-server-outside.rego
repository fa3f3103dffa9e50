package sluice.security

# METADATA
# title: ZooKeeper's AdminServer is exposed outside the cluster
# description: |
#   The AdminServer has no authentication or TLS. It exposes ZooKeeper's config, environment
#   and clients and, in newer versions, its data.
# custom:
#   rule: security/zookeeper-admin-server-outside
#   severity: warning
#   subjects: [zookeeper]
#   modes: [sidecar, ambient, none]
#   about: [admin_server_way]
#   symptom: |
#     "command" : "configuration",
#   signs:
#     - '"command" : "configuration"'
#   cause: |
#     Since 3.5, ZooKeeper starts it by default on port 8080 of all interfaces. A NodePort or
#     LoadBalancer Service, or a hostPort, exposes that port. The symptom is from the response
#     to `curl http://NODE:PORT/commands/configuration`. The rule does not report access from
#     within the mesh, where the port is no more exposed than the pod's other ports.
#   fix: |
#     Remove the port from the Service, or set admin.enableServer=false. If only an in-pod probe
#     uses it, set admin.serverAddress=127.0.0.1.
#   versions: ZooKeeper 3.5.0 and later.
#   source: https://zookeeper.apache.org/doc/current/zookeeperAdmin.html#sc_adminserver_config
findings contains {
	"rule": "security/zookeeper-admin-server-outside",
	"fact": "admin_server_way",
	"message": sprintf("ZooKeeper's AdminServer has no authentication and is exposed outside the cluster through %s", [input.admin_server_way]),
} if {
	input.subject == "zookeeper"
	input.admin_server_way != ""
}
