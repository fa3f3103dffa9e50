{{- /*
Adapts the chart to the live cluster. Only Helm reads this file; sluice install does the same jobs in
internal/ops/install. Unless noted, a template takes a list of the root context and a live webhook configuration.

Helm 4 uses server-side apply, and so do cainjector and the webhook of earlier releases when they write
caBundle. They then co-own each webhook, and Helm cannot remove one: the API server rejects what is left.
The list of webhooks in such a configuration must therefore never change:
- A webhook that the values drop stays, without rules.
- A new webhook gets a configuration of its own, which a rollback can delete.
*/ -}}

{{- /* Not empty if Helm applies the configuration server-side, and another field manager does or may. */ -}}
{{- define "sluice.live.shared" -}}
{{- $installer := false }}
{{- /* Earlier releases lack this annotation. Their webhook keeps running until the new pods are ready, which may be never. */}}
{{- $earlier := not (dig "metadata" "annotations" "admissions.enforcer/disabled" "" (index . 1)) }}
{{- $other := or $earlier (eq (index . 0).Values.certificates.provider "cert-manager") }}
{{- range (index . 1).metadata.managedFields }}
  {{- if eq .operation "Apply" }}
    {{- if eq .manager "helm" "helm-controller" }}{{ $installer = true }}
    {{- else if and (hasKey .fieldsV1 "f:webhooks") (not (hasKey .fieldsV1 "f:metadata")) }}{{ $other = true }}{{ end }}
  {{- end }}
{{- end }}
{{- if and (index . 0).Release.IsUpgrade $installer $other }}true{{ end }}
{{- end }}

{{- /* Takes a wanted webhook and the live configuration. If AKS has added its requirements to the
namespaceSelector, it owns that field, and only the same value does not conflict. */ -}}
{{- define "sluice.live.keepSelector" -}}
{{- $webhook := index . 0 }}{{ $live := index . 1 }}{{ $edited := false }}
{{- range $live.metadata.managedFields }}
  {{- if and (not (dig "f:metadata" "f:labels" "f:app.kubernetes.io/part-of" false .fieldsV1 | kindIs "map"))
      (dig "f:webhooks" (printf "k:{\"name\":%q}" $webhook.name) "f:namespaceSelector" false .fieldsV1 | kindIs "map") }}
    {{- $edited = true }}
  {{- end }}
{{- end }}
{{- range $live.webhooks }}
  {{- if and $edited (eq .name $webhook.name) (not .namespaceSelector.matchLabels) }}
    {{- $wanted := $webhook.namespaceSelector.matchExpressions }}{{ $rest := list }}
    {{- range .namespaceSelector.matchExpressions }}
      {{- if or (has . $wanted) (not (has .key (list "control-plane" "kubernetes.azure.com/managedby"))) }}{{ $rest = append $rest . }}{{ end }}
    {{- end }}
    {{- if deepEqual $rest $wanted }}{{ $_ := set $webhook "namespaceSelector" .namespaceSelector }}{{ end }}
  {{- end }}
{{- end }}
{{- end }}

{{- define "sluice.live.mutating" -}}
{{- $wanted := include "sluice.mutatingWebhooks" (index . 0) | fromYaml }}
{{- range $wanted.webhooks }}{{ include "sluice.live.keepSelector" (list . (index $ 1)) }}{{ end }}
{{- toYaml $wanted }}
{{- end }}

{{- /* The validating webhooks: those of the main configuration, and the split ones by the name of theirs. */ -}}
{{- define "sluice.live.layout" -}}
{{- $root := index . 0 }}{{ $live := index . 1 }}{{ $shared := include "sluice.live.shared" . }}
{{- $left := dict }}{{ $main := list }}{{ $split := dict }}
{{- range $live.webhooks }}{{ $_ := set $left .name . }}{{ end }}
{{- range (include "sluice.validatingWebhooks" $root | fromYaml).webhooks }}
  {{- include "sluice.live.keepSelector" (list . $live) }}
  {{- if and $shared (not (hasKey $left .name)) }}
    {{- $_ := set $split (printf "%s-%s" $live.metadata.name (trimSuffix ".sluice.dev" .name)) . }}
  {{- else }}
    {{- $main = append $main . }}
  {{- end }}
  {{- $_ := unset $left .name }}
{{- end }}
{{- if $shared }}
  {{- range $left }}
    {{- $main = append $main (set (pick . "name" "admissionReviewVersions" "failurePolicy" "sideEffects") "clientConfig" (omit .clientConfig "caBundle")) }}
  {{- end }}
{{- end }}
{{- toYaml (dict "webhooks" $main "split" $split) }}
{{- end }}

{{- define "sluice.live.splitNames" -}}
{{- keys (include "sluice.live.layout" . | fromYaml).split | sortAlpha | join " " }}
{{- end }}

{{- /* The webhooks of the main validating configuration, followed by the split configurations. */ -}}
{{- define "sluice.live.validating" -}}
{{- $root := index . 0 }}{{ $layout := include "sluice.live.layout" . | fromYaml }}
{{- toYaml (pick $layout "webhooks") }}
{{- range $name, $webhook := $layout.split }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: {{ $name }}
  labels:
    {{- include "sluice.labels" $root | nindent 4 }}
  annotations:
    {{- include "sluice.webhookAnnotations" $root | nindent 4 }}
webhooks:
  {{- toYaml (list $webhook) | nindent 2 }}
{{- end }}
{{- end }}

{{- /* Takes the root context, and returns actions.denyUpTo unless the values set it. A first installation gets
this version, and an upgrade keeps the live value. After an upgrade from 0.0, whose Deployment lacks
--settings-configmap, a deny for a group or as a default keeps covering only its rules. */ -}}
{{- define "sluice.live.denyUpTo" -}}
{{- $actions := or .Values.settings.actions dict }}
{{- if not $actions.denyUpTo }}
  {{- $settings := lookup "v1" "ConfigMap" .Release.Namespace (include "sluice.name" .) }}
  {{- $deployment := lookup "apps/v1" "Deployment" .Release.Namespace (include "sluice.name" .) }}
  {{- $live := (dig "data" "settings.yaml" "" $settings | fromYaml).actions }}
  {{- if and .Release.IsInstall (not $settings) (not $deployment) }}
    {{- regexFind "^[0-9]+[.][0-9]+" .Chart.Version }}
  {{- else if and $deployment (not (contains "--settings-configmap=" (toJson $deployment.spec.template.spec.containers))) }}
    {{- if regexMatch "(?m)^ *[a-z0-9-]+: deny$" (toYaml $actions) }}0.0{{ end }}
  {{- else if and (kindIs "map" $live) (kindIs "string" $live.denyUpTo) }}
    {{- regexFind "^(0|[1-9][0-9]*)[.](0|[1-9][0-9]*)$" $live.denyUpTo }}
  {{- end }}
{{- end }}
{{- end }}

{{- /* Takes the root context. Fails if a ResourceQuota requires a request or limit that the pods would lack. */ -}}
{{- define "sluice.live.checkQuotas" -}}
{{- $pods := dict }}{{ $missing := list }}
{{- if .Values.replicas }}{{ $_ := set $pods "resources" (or .Values.resources dict) }}{{ end }}
{{- if (.Values.rbacSync).enabled }}{{ $_ := set $pods "rbacSync.resources" (or .Values.rbacSync.resources dict) }}{{ end }}
{{- if (.Values.reviewer).enabled }}{{ $_ := set $pods "reviewer.resources" (or .Values.reviewer.resources dict) }}{{ end }}
{{- range $quota := (lookup "v1" "ResourceQuota" .Release.Namespace "").items }}
  {{- /* Other scopes may not cover these pods. */}}
  {{- if not (or .spec.scopeSelector (without (or .spec.scopes list) "NotTerminating" "NotBestEffort")) }}
    {{- $defaults := dict }}
    {{- range (lookup "v1" "LimitRange" $.Release.Namespace "").items }}{{ range .spec.limits }}
      {{- if eq .type "Container" }}{{ $defaults = merge $defaults (dict "limits" (or .default dict) "requests" (or .defaultRequest dict)) }}{{ end }}
    {{- end }}{{ end }}
    {{- range $key, $_ := .spec.hard }}
      {{- if regexMatch "^((requests|limits)[.])?(cpu|memory)$" $key }}
        {{- $kind := ternary "limits" "requests" (hasPrefix "limits." $key) }}{{ $resource := splitList "." $key | last }}
        {{- range $value, $given := $pods }}
          {{- /* A request defaults to the limit. */}}
          {{- $set := merge dict (or (get $given $kind) dict) (or $given.limits dict) (or (get $defaults $kind) dict) }}
          {{- if not (get $set $resource) }}
            {{- $missing = append $missing (printf "ResourceQuota %s requires %s: add --set %s.%s.%s=%s" $quota.metadata.name $key $value $kind $resource (ternary "500m" "384Mi" (eq $resource "cpu"))) }}
          {{- end }}
        {{- end }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
{{- with $missing }}{{ fail (printf "nothing was changed, because no pod could start in namespace %s:\n%s" $.Release.Namespace (join "\n" .)) }}{{ end }}
{{- end }}
