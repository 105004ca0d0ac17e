{{/* Names and labels. A "part" is a dict of root, component ("node", "gateway" or "restore"), name, and the values of its pods. */}}

{{/*
A StatefulSet with more than 52 characters gets no pods. A service's name starts with a letter, and has no dot.
A name that must change for these rules gets a hash, so that two releases never share it.
*/}}
{{- define "sluice.name" -}}
{{- $chart := .Values.nameOverride | default .Chart.Name | lower -}}
{{- $name := .Values.fullnameOverride | default (contains $chart .Release.Name | ternary .Release.Name (printf "%s-%s" .Release.Name $chart)) -}}
{{- if regexMatch "^[a-z][-a-z0-9]{0,51}$" $name -}}
{{ $name }}
{{- else -}}
{{ regexReplaceAll "^[0-9]" $name "s${0}" | replace "." "-" | trunc 43 | trimSuffix "-" }}-{{ sha256sum $name | trunc 8 }}
{{- end -}}
{{- end }}

{{/* The end of each service's name in DNS. */}}
{{- define "sluice.domain" -}}
{{ .Release.Namespace }}.svc{{ with .Values.clusterDomain }}.{{ . }}{{ end }}
{{- end }}

{{- define "sluice.anyHost" -}}
{{ if .Values.ipv6 }}[::]{{ else }}0.0.0.0{{ end }}
{{- end }}

{{- define "sluice.keySecret" -}}
{{ .Values.clusterKey.existingSecret | default (include "sluice.name" .) }}
{{- end }}

{{- define "sluice.account" -}}
{{ .Values.serviceAccount.name | default (empty .Values.serviceAccount.create | ternary "default" (include "sluice.name" .)) }}
{{- end }}

{{- define "sluice.httpUrl" -}}
{{ .Values.auth.guarded | ternary "https" "http" }}://{{ include "sluice.name" . }}-http.{{ include "sluice.domain" . }}:{{ .Values.http.service.port | default 8500 }}
{{- end }}

{{- define "sluice.gatewayPort" -}}
{{ .Values.gateway.service.port | default (empty .Values.gateway.tls.existingSecret | ternary 80 443) }}
{{- end }}

{{/* Takes a part. Kubernetes refuses a change of a selector, so no value and no version goes into it. */}}
{{- define "sluice.selector" -}}
app.kubernetes.io/name: {{ .root.Chart.Name | quote }}
app.kubernetes.io/instance: {{ .root.Release.Name | quote }}
app.kubernetes.io/component: {{ .component }}
{{- end }}

{{/* Takes a dict of part, and optionally name, labels and annotations. */}}
{{- define "sluice.metadata" -}}
{{- $root := .part.root -}}
{{- $chart := printf "%s-%s" $root.Chart.Name $root.Chart.Version | replace "+" "_" | trunc 63 | trimAll "-._" -}}
{{- $own := dict "helm.sh/chart" $chart "app.kubernetes.io/version" $root.Chart.AppVersion "app.kubernetes.io/managed-by" $root.Release.Service -}}
name: {{ .name | default .part.name | quote }}
namespace: {{ $root.Release.Namespace | quote }}
labels:
  {{- merge (include "sluice.selector" .part | fromYaml) $own (.labels | default dict) ($root.Values.commonLabels | default dict) | toYaml | nindent 2 }}
{{- with merge (dict) (.annotations | default dict) ($root.Values.commonAnnotations | default dict) }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}
