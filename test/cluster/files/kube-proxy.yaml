apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
mode: iptables
# The tests change Services in quick succession, and wait for each change.
iptables: {minSyncPeriod: 100ms}
clusterCIDR: {{.PodRange}}
healthzBindAddress: {{.NodeIP}}:10256
hostnameOverride: {{.NodeName}}
clientConnection: {kubeconfig: {{.Run}}/kube-proxy.conf}
# Without maxPerCore: 0 it would set a limit of the whole machine's kernel.
conntrack: {maxPerCore: 0, min: 0, tcpEstablishedTimeout: 0s, tcpCloseWaitTimeout: 0s}
