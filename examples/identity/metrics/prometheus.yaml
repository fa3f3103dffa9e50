# A Prometheus for this example, which loses its data with its pod. If you have one, copy the job `kafka`.
apiVersion: v1
kind: Namespace
metadata: {name: kafka-metrics}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: prometheus, namespace: kafka-metrics}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: kafka-metrics}
rules:
  - {apiGroups: [""], resources: [pods, nodes], verbs: [list, watch]}
  - {apiGroups: [""], resources: [nodes/metrics], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: kafka-metrics}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: kafka-metrics}
subjects: [{kind: ServiceAccount, name: prometheus, namespace: kafka-metrics}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: prometheus, namespace: kafka-metrics}
data:
  prometheus.yml: |
    global: {scrape_interval: 15s}
    scrape_configs:
      - job_name: kafka
        metrics_path: /stats/prometheus
        kubernetes_sd_configs: [{role: pod, namespaces: {names: [kafka]}}]
        relabel_configs:
          - {source_labels: [__meta_kubernetes_pod_container_port_name], regex: tcp-clients, action: keep}
          - {source_labels: [__meta_kubernetes_pod_ip], replacement: "$1:15020", target_label: __address__}
          # The dashboard and Sluice find a cluster by these two labels.
          - {source_labels: [__meta_kubernetes_namespace], target_label: namespace}
          - {source_labels: [__meta_kubernetes_pod_name], target_label: pod}
      # Volume and CPU usage, for the dashboard's row "Sizing".
      - job_name: kubelet
        <<: &kubelet
          scheme: https
          authorization: {credentials_file: /var/run/secrets/kubernetes.io/serviceaccount/token}
          tls_config: {insecure_skip_verify: true} # by default, kubelets sign their own certificates
          kubernetes_sd_configs: [{role: node}]
          metric_relabel_configs: [{source_labels: [namespace], regex: kafka, action: keep}]
      - job_name: cadvisor
        metrics_path: /metrics/cadvisor
        <<: *kubelet
---
apiVersion: v1
kind: Service
metadata: {name: prometheus, namespace: kafka-metrics}
spec:
  selector: {app: prometheus}
  ports: [{name: http, port: 9090}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: prometheus, namespace: kafka-metrics}
spec:
  selector:
    matchLabels: {app: prometheus}
  template:
    metadata:
      labels: {app: prometheus}
    spec:
      serviceAccountName: prometheus
      containers:
        - name: prometheus
          image: prom/prometheus:v3.11.3
          args: [--config.file=/etc/prometheus/prometheus.yml, --storage.tsdb.path=/prometheus]
          readinessProbe:
            httpGet: {path: /-/ready, port: 9090}
          resources:
            requests: {cpu: 50m, memory: 256Mi}
          volumeMounts:
            - {name: config, mountPath: /etc/prometheus}
            - {name: data, mountPath: /prometheus}
      volumes:
        - {name: config, configMap: {name: prometheus}}
        - {name: data, emptyDir: {}}
