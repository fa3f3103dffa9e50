{{- /* The settings from the values. Optional keys are left out while unset: the previous webhook
reads the same ConfigMap during an upgrade, and rejects keys that it does not know. */ -}}
{{- define "sluice.configuredSettings" -}}
{{- $settings := omit .Values.settings }}
{{- with $identity := $settings.identity }}
  {{- range list "clients" "image" "trustDomain" }}
    {{- if not (index $identity .) }}{{ $identity = omit $identity . }}{{ end }}
  {{- end }}
  {{- /* helm upgrade --reuse-values passes on this default of earlier charts as if the user had set it. */}}
  {{- if and $.Release.IsUpgrade (eq (print $identity.trustDomain) "cluster.local") }}{{ $identity = omit $identity "trustDomain" }}{{ end }}
  {{- $settings = set $settings "identity" $identity }}
{{- end }}
{{- with $settings.actions }}
  {{- if not .forbidWaiverAnnotations }}{{ $settings = set $settings "actions" (omit . "forbidWaiverAnnotations") }}{{ end }}
{{- end }}
{{- with $settings.images }}
  {{- if not .wait }}{{ $settings = set $settings "images" (omit . "wait") }}{{ end }}
{{- end }}
{{- toYaml $settings }}
{{- end }}

{{- /* The image that initOrdering.enabled adds to the settings, if any. With --reuse-values, initOrdering may be missing. */ -}}
{{- define "sluice.waitImage" -}}
{{- if and (.Values.initOrdering).enabled (not (.Values.settings.images).wait) }}
  {{- if and (not .Values.image.digest) (eq (print .Values.image.tag) "latest") }}
    {{- fail "initOrdering.enabled cannot add an image with the tag latest to pods; use --set image.tag=VERSION or --set image.digest=DIGEST" }}
  {{- end }}
  {{- include "sluice.image" . }}
{{- end }}
{{- end }}

{{- /* The settings file that the webhook reads. */ -}}
{{- define "sluice.settings" -}}
{{- $settings := omit (include "sluice.configuredSettings" . | fromYaml) }}
{{- with include "sluice.waitImage" . }}
  {{- $settings = set $settings "images" (set (omit (or $settings.images dict)) "wait" .) }}
{{- end }}
{{- /* A list is never empty if Helm reads a cluster. Without one, as in Argo CD, an upgrade looks like a first installation. */}}
{{- if lookup "v1" "ResourceQuota" .Release.Namespace "" }}
  {{- with include "sluice.live.denyUpTo" . }}{{ $settings = set $settings "actions" (set (omit (or $settings.actions dict)) "denyUpTo" .) }}{{ end }}
{{- end }}
{{- if (.Values.rbacSync).enabled }}
  {{- $settings = set $settings "roles" (include "sluice.rbacSync.settings" . | fromYaml) }}
{{- end }}
{{- if (.Values.reviewer).enabled }}{{ $settings = set $settings "reviewChanges" true }}{{ end }}
{{- toYaml $settings }}
{{- end }}
