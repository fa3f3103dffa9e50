apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication:
  anonymous: {enabled: false}
  webhook: {enabled: true}
  x509: {clientCAFile: {{.Run}}/pki/ca.crt}
authorization: {mode: Webhook}
tlsCertFile: {{.Run}}/pki/apiserver.crt
tlsPrivateKeyFile: {{.Run}}/pki/apiserver.key
containerRuntimeEndpoint: unix://{{.Socket}}
# Node-level cgroups are disabled, because some controllers cannot be delegated here.
cgroupDriver: cgroupfs
cgroupsPerQOS: false
enforceNodeAllocatable: []
failCgroupV1: false
failSwapOn: false
localStorageCapacityIsolation: false
clusterDNS: ["{{.DNSServiceIP}}"]
clusterDomain: cluster.local
resolvConf: {{.Run}}/resolv.conf
volumePluginDir: {{.Run}}/kubelet/plugins
podLogsDir: {{.Logs}}/pods
# The images are in no registry, so they must never be garbage-collected.
imageGCHighThresholdPercent: 100
evictionHard: {memory.available: 100Mi, nodefs.available: 1%, imagefs.available: 1%, nodefs.inodesFree: 1%}
syncFrequency: 10s
