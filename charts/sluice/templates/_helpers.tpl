{{- /* Every template starts with this. It repairs the values of helm upgrade --reuse-values. */ -}}
{{- define "sluice.values" -}}
{{- include "sluice.reused.repair" . }}
{{- end }}

{{- /* The same in a subchart: another name would replace the objects of existing installations. */ -}}
{{- define "sluice.name" -}}
{{- if .Values.fullnameOverride }}{{ .Values.fullnameOverride }}{{ else }}{{ .Release.Name }}{{ end }}
{{- end }}

{{- define "sluice.serviceAccount" -}}
{{- if .Values.serviceAccount.name }}{{ .Values.serviceAccount.name }}{{ else }}{{ include "sluice.name" . }}{{ end }}
{{- end }}

{{- /* Selector labels for this release's pods. They must never change. */ -}}
{{- define "sluice.selector" -}}
app.kubernetes.io/name: sluice
app.kubernetes.io/instance: {{ include "sluice.name" . }}
{{- end }}

{{- define "sluice.labels" -}}
{{ include "sluice.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
app.kubernetes.io/part-of: sluice
{{- if .Values.commonLabels }}
{{ toYaml .Values.commonLabels }}
{{- end }}
{{- end }}

{{- define "sluice.image" -}}
{{- if and (contains ":" (base (print .Values.image.repository))) (not .Values.image.digest) (not (contains "@" .Values.image.repository)) }}
  {{- fail (printf "image.repository %s includes a tag; move it to image.tag" .Values.image.repository) }}
{{- end -}}
{{ .Values.image.repository }}
{{- if .Values.image.digest }}@{{ .Values.image.digest }}{{ else }}:{{ if .Values.image.tag }}{{ .Values.image.tag }}{{ else }}{{ .Chart.AppVersion }}{{ end }}{{ end }}
{{- end }}

{{- /* The webhook's namespaceSelector. The API server sets and maintains the name label on every namespace. */ -}}
{{- define "sluice.namespaces" -}}
matchExpressions:
  - key: kubernetes.io/metadata.name
    operator: NotIn
    values:
{{- range .Values.webhooks.excludedNamespaces }}
      - {{ . | quote }}
{{- end }}
      - {{ .Release.Namespace | quote }}
{{- with .Values.webhooks.namespaceRequirements }}
{{ toYaml . | indent 2 }}
{{- end }}
{{- end }}

{{- /* The principal-builder mode if no annotation overrides it. */ -}}
{{- define "sluice.principalBuilder" -}}
{{- with index .Values.settings.mutators "principal-builder" }}{{ . }}{{ else }}off{{ end }}
{{- end }}

{{- /* The mode of any other mutator. */ -}}
{{- define "sluice.mode" -}}
{{- $settings := (index . 0).Values.settings -}}
{{- with index $settings.mutators (index . 1) }}{{ . }}{{ else }}{{ $settings.mode }}{{ end }}
{{- end }}

{{- /* The annotations of the pod webhook's configurations. */ -}}
{{- define "sluice.webhookAnnotations" -}}
{{- include "sluice.annotationsFor" (list . (include "sluice.name" .)) }}
{{- end }}

{{- /* The annotations of a webhook configuration. Takes the root context and the name of the Service that it calls. */ -}}
{{- define "sluice.annotationsFor" -}}
# AKS would otherwise edit namespaceSelector, which conflicts with every later apply.
admissions.enforcer/disabled: "true"
{{- if eq (index . 0).Values.certificates.provider "cert-manager" }}
cert-manager.io/inject-ca-from: {{ (index . 0).Release.Namespace }}/{{ index . 1 }}
{{- end }}
{{- end }}

{{- /* Annotations for an object that running brokers depend on. Each tool reads only its own. */ -}}
{{- define "sluice.keep" -}}
helm.sh/resource-policy: keep
argocd.argoproj.io/sync-options: Prune=false,Delete=false
kustomize.toolkit.fluxcd.io/prune: disabled
{{- end }}

{{- /* Not empty on OpenShift, whose restricted SCCs assign the IDs and reject all others. With --reuse-values, openShift may be missing. */ -}}
{{- define "sluice.openShift" -}}
{{- $detected := or (.Capabilities.APIVersions.Has "security.openshift.io/v1") (.Capabilities.APIVersions.Has "security.openshift.io/v1/SecurityContextConstraints") }}
{{- if or (eq (print .Values.openShift) "true") (and $detected (ne (print .Values.openShift) "false")) }}true{{ end }}
{{- end }}

{{- /* The security context of all pods. The image's user is numeric, and its files and mounted volumes are readable by any user. */ -}}
{{- define "sluice.podSecurityContext" -}}
runAsNonRoot: true
{{- if not (include "sluice.openShift" .) }}
runAsUser: 65532
runAsGroup: 65532
fsGroup: 65532
{{- end }}
seccompProfile:
  type: RuntimeDefault
{{- end }}

{{- /* Match conditions, extended for settings.distributions. Keep them in sync with workload/match.go. */ -}}
{{- define "sluice.conditions" -}}
{{- $rows := (index . 0).Values.settings.distributions -}}
{{- toYaml (index . 1) | replace "@images@" (include "sluice.images" $rows) | replace "@words@" (include "sluice.words" $rows) }}
{{- end }}

{{- define "sluice.images" -}}
{{- range . }}{{ range .images }} || {{ splitList "*" (trimPrefix "/" .repository) | toJson }}.all(text, container.image.contains(text)){{ end }}{{ end }}
{{- end }}

{{- define "sluice.words" -}}
{{- range . }}{{ range .starts }}{{ if .anywhere }} || word.contains({{ if .program }}{{ trimSuffix ".sh" .program | quote }}{{ else }}{{ trimSuffix ".sh" .class | quote }}{{ end }}){{ end }}{{ end }}{{ end }}
{{- end }}

{{- /* Checks across all catalogue entries, which the schema cannot express. The webhook would not start with such settings. */ -}}
{{- define "sluice.bounds" -}}
{{- $names := "\n" }}{{ $images := "" }}{{ $starts := "" }}
{{- range . }}
{{- if contains (printf "\n%s\n" .name) $names }}{{ fail (printf "settings.distributions: duplicate name %q" .name) }}{{ end }}
{{- $names = printf "%s%s\n" $names .name }}
{{- range .images }}{{ $images = printf "%s." $images }}{{ end }}
{{- range .starts }}{{ $starts = printf "%s." $starts }}{{ end }}
{{- end }}
{{- if gt (len $images) 32 }}{{ fail (printf "settings.distributions: at most 32 images are allowed across all entries, got %d" (len $images)) }}{{ end }}
{{- if gt (len $starts) 64 }}{{ fail (printf "settings.distributions: at most 64 starts are allowed across all entries, got %d" (len $starts)) }}{{ end }}
{{- end }}
