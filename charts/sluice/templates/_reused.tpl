{{- /*
Repairs the values of helm upgrade --reuse-values, which replaces this chart's defaults with the previous
release's values. Newer defaults are then missing, and a null has no default left to delete, so it stays.
Only Helm reads this file.
*/ -}}

{{- /* Takes the root context, and changes its values in place. Running it again changes nothing. */ -}}
{{- define "sluice.reused.repair" -}}
{{- with .Values.rbacSync }}
  {{- /* If the defaults apply, these keys are present, and whatever else is missing was removed on purpose. */}}
  {{- if and $.Release.IsUpgrade (lt (len (pick . "adopt" "allowClosing" "allowOpening" "interval" "owner" "shadow")) 6) }}
    {{- include "sluice.reused.fill" (list . (include "sluice.reused.rbacSync" $ | fromYaml)) }}
  {{- end }}
{{- end }}
{{- with .Values.reviewer }}
  {{- if and $.Release.IsUpgrade (lt (len (pick . "podAnnotations" "podLabels" "replicas" "timeoutSeconds")) 4) }}
    {{- include "sluice.reused.fill" (list . (include "sluice.reused.reviewer" $ | fromYaml)) }}
  {{- end }}
{{- end }}
{{- include "sluice.reused.dropNulls" .Values }}
{{- end }}

{{- /* A copy of the defaults in values.yaml, which templates cannot read. test/chart compares the two. */ -}}
{{- define "sluice.reused.rbacSync" -}}
clusters: []
restPolicies: []
shadow: false
auditLog: false
adopt: false
allowClosing: false
allowOpening: false
owner: ""
interval: 1m
removalDelay: 10s
replicas: 1
sidecar: true
resources: {requests: {cpu: 20m, memory: 64Mi}, limits: {memory: 384Mi}}
{{- end }}

{{- /* The same for the reviewer. */ -}}
{{- define "sluice.reused.reviewer" -}}
replicas: 1
timeoutSeconds: 5
podLabels: {}
podAnnotations: {}
resources: {requests: {cpu: 100m, memory: 128Mi}, limits: {memory: 512Mi}}
goMemoryLimit: 256MiB
{{- end }}

{{- /* Takes values and their defaults. Unlike merge, it keeps a null. */ -}}
{{- define "sluice.reused.fill" -}}
{{- $values := index . 0 }}
{{- range $key, $default := index . 1 }}
  {{- if not (hasKey $values $key) }}{{ $_ := set $values $key $default }}
  {{- else if and (kindIs "map" $default) (kindIs "map" (get $values $key)) }}{{ include "sluice.reused.fill" (list (get $values $key) $default) }}{{ end }}
{{- end }}
{{- end }}

{{- /* The API server would read a null as an empty label or a limit of 0. Globals belong to the parent chart. */ -}}
{{- define "sluice.reused.dropNulls" -}}
{{- range $key, $value := omit . "global" }}
  {{- if kindIs "invalid" $value }}{{ $_ := unset $ $key }}
  {{- else if kindIs "map" $value }}{{ include "sluice.reused.dropNulls" $value }}{{ end }}
{{- end }}
{{- end }}
