{{- define "sluice.rbacSync.name" -}}
{{- $name := printf "%s-rbac-sync" (include "sluice.name" .) }}
{{- if gt (len $name) 63 }}{{ fail "rbacSync needs a release name or fullnameOverride of at most 53 characters" }}{{ end }}
{{- $name }}
{{- end }}

{{- /* Selector labels for the controller's pods. The webhook's selector must not match them. */ -}}
{{- define "sluice.rbacSync.selector" -}}
app.kubernetes.io/name: sluice-rbac-sync
app.kubernetes.io/instance: {{ include "sluice.name" . }}
{{- end }}

{{- /* The Kafka clusters, as in the controller's config file. */ -}}
{{- define "sluice.rbacSync.clusters" -}}
clusters:
{{- $names := " " }}
{{- range .Values.rbacSync.clusters }}
  {{- if contains (printf " %s " (or .name .namespace)) $names }}
    {{- fail (printf "rbacSync.clusters: the name %s is used twice; give each cluster its own name" (or .name .namespace)) }}
  {{- end }}
  {{- $names = printf "%s%s " $names (or .name .namespace) }}
  {{- if and (not .bootstrap) (not $.Values.settings.identity.ports) }}
    {{- fail (printf "rbacSync.clusters: the cluster in namespace %s needs a bootstrap address, because settings.identity.ports is empty" .namespace) }}
  {{- end }}
  {{- $cluster := omit . "secret" "tokenAudience" }}
  {{- if .tokenAudience }}
    {{- if not .bootstrap }}{{ fail (printf "rbacSync.clusters: the cluster in namespace %s needs the bootstrap address of its listener for tokens" .namespace) }}{{ end }}
    {{- $cluster = set (set $cluster "identity" (or .identity "token")) "tokenFile" (printf "/tokens/%s" (or .name .namespace)) }}
  {{- end }}
  {{- if .secret }}{{ $cluster = set $cluster "commandConfig" (printf "/kafka/%s/client.properties" (or .name .namespace)) }}{{ end }}
  - {{ toJson $cluster }}
{{- else }}
  {{- if not (and .Values.identity.namespaces .Values.settings.identity.ports) }}
    {{- fail "rbacSync.enabled needs a Kafka cluster: set identity.namespaces and settings.identity.ports for mesh identity, or list it in rbacSync.clusters" }}
  {{- end }}
  {{- range .Values.identity.namespaces }}
  - namespace: {{ . | quote }}
  {{- end }}
{{- end }}
{{- end }}

{{- /* The controller would exit on these errors, and then revoke nothing. */ -}}
{{- define "sluice.rbacSync.checkPolicies" -}}
{{- $clusters := dict }}
{{- range (include "sluice.rbacSync.clusters" . | fromYaml).clusters }}{{ $_ := set $clusters (or .name .namespace) true }}{{ end }}
{{- $seen := dict }}
{{- range .Values.rbacSync.restPolicies }}
  {{- $name := printf "%s/%s" .namespace .name }}
  {{- if hasKey $seen $name }}{{ fail (printf "rbacSync.restPolicies: %s is listed twice; remove one" $name) }}{{ end }}
  {{- $_ := set $seen $name true }}
  {{- if and (or .cluster (gt (len $clusters) 1)) (not (hasKey $clusters (or .cluster ""))) }}
    {{- fail (printf "rbacSync.restPolicies: set the cluster of %s to the name of the Kafka cluster whose Roles apply" $name) }}
  {{- end }}
{{- end }}
{{- end }}

{{- /* The controller's config file. */ -}}
{{- define "sluice.rbacSync.config" -}}
{{- $config := omit .Values.rbacSync "enabled" "replicas" "podLabels" "podAnnotations" "resources" "removalDelay" "auditLog" "restPolicies" "sidecar" }}
{{- /* The controller of an earlier release rejects these keys, and its image may be pinned. */}}
{{- if .Values.rbacSync.auditLog }}{{ $config = set $config "auditLog" true }}{{ end }}
{{- with .Values.rbacSync.restPolicies }}{{ $config = set $config "restPolicies" . }}{{ include "sluice.rbacSync.checkPolicies" $ }}{{ end }}
{{- with .Values.rbacSync.removalDelay }}{{ if ne . "10s" }}{{ $config = set $config "removalDelay" . }}{{ end }}{{ end }}
{{- $config = set $config "clusters" (include "sluice.rbacSync.clusters" . | fromYaml).clusters }}
{{- $config = set $config "rootNamespace" .Values.settings.mesh.rootNamespace }}
{{- with (include "sluice.configuredSettings" . | fromYaml).identity }}
  {{- with .ports }}{{ $config = set $config "identityPorts" . }}{{ end }}
  {{- with .trustDomain }}{{ $config = set $config "trustDomain" . }}{{ end }}
{{- end }}
{{- toYaml $config }}
{{- end }}

{{- /* The key roles in the webhook's settings. */ -}}
{{- define "sluice.rbacSync.settings" -}}
controller: {{ printf "%s/%s" .Release.Namespace (include "sluice.rbacSync.name" .) | quote }}
namespaces:
{{- range (include "sluice.rbacSync.clusters" . | fromYaml).clusters }}
  - {{ .namespace | quote }}
{{- end }}
{{- end }}
