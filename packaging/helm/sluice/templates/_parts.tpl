{{/* The fields and objects that nodes and gateways have in common. Each template takes a part (_names.tpl). */}}

{{/* The chart's version stays out, so that a new chart alone restarts no pod. */}}
{{- define "sluice.podMetadata" -}}
{{- $scrape := empty .root.Values.metrics.scrapeAnnotations | ternary (dict) (dict "prometheus.io/scrape" "true" "prometheus.io/port" "4151") -}}
labels:
  {{- merge (include "sluice.selector" . | fromYaml) (.values.podLabels | default dict) (.root.Values.commonLabels | default dict) | toYaml | nindent 2 }}
{{- with merge (dict) (.values.podAnnotations | default dict) $scrape }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- define "sluice.podFields" -}}
{{- $selector := dict "matchLabels" (include "sluice.selector" . | fromYaml) -}}
{{- $machine := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $selector -}}
{{- $apart := dict
      "required" (dict "requiredDuringSchedulingIgnoredDuringExecution" (list $machine))
      "preferred" (dict "preferredDuringSchedulingIgnoredDuringExecution" (list (dict "weight" 100 "podAffinityTerm" $machine))) -}}
{{- $affinity := .values.affinity | default dict | deepCopy -}}
{{- with $affinity.podAntiAffinity | default (get $apart .values.antiAffinity) }}{{ $_ := set $affinity "podAntiAffinity" . }}{{ end -}}
{{- $spread := list -}}
{{- range .values.topologySpreadConstraints }}{{ $spread = set (deepCopy .) "labelSelector" (.labelSelector | default $selector) | append $spread }}{{ end -}}
{{- $pull := list -}}
{{- range .root.Values.imagePullSecrets }}{{ $pull = kindIs "string" . | ternary (dict "name" .) . | append $pull }}{{ end -}}
serviceAccountName: {{ include "sluice.account" .root | quote }}
automountServiceAccountToken: false
enableServiceLinks: false
terminationGracePeriodSeconds: {{ int .values.terminationGracePeriodSeconds }}
{{- $fields := dict "securityContext" .root.Values.podSecurityContext "imagePullSecrets" $pull "affinity" $affinity "topologySpreadConstraints" $spread }}
{{- range $name, $value := merge $fields (pick .values "nodeSelector" "tolerations" "priorityClassName") }}
{{- if $value }}
{{ dict $name $value | toYaml }}
{{- end }}
{{- end }}
{{- end }}

{{- define "sluice.containerFields" -}}
{{- $image := .root.Values.image -}}
{{- $tag := include "sluice.text" ($image.tag | default .root.Chart.AppVersion) -}}
image: {{ print $image.repository (empty $image.digest | ternary (print ":" $tag) (print "@" $image.digest)) | quote }}
imagePullPolicy: {{ $image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
{{- $security := .root.Values.securityContext | default dict | deepCopy }}
{{- with .values.seccompProfile }}{{ $_ := set $security "seccompProfile" (dict "type" "Localhost" "localhostProfile" .) }}{{ end }}
securityContext:
  {{- $security | toYaml | nindent 2 }}
resources:
  {{- .values.resources | default dict | toYaml | nindent 2 }}
{{- range $probe, $path := dict "livenessProbe" "/livez" "readinessProbe" "/readyz" }}
{{ $probe }}:
  {{- merge (dict "httpGet" (dict "path" $path "port" 4151)) (get $.values $probe | default dict) | toYaml | nindent 2 }}
{{- end }}
{{- end }}

{{- define "sluice.budget" -}}
{{- if .values.podDisruptionBudget.enabled }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "sluice.metadata" (dict "part" .) | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "sluice.selector" . | nindent 6 }}
{{- end }}
{{- end }}

{{/* The rules of packaging/prometheus/alerts.yml need one job for each cluster, with a name that begins with "sluice". */}}
{{- define "sluice.monitor" -}}
{{- $monitor := .root.Values.metrics.podMonitor }}
{{- if $monitor.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  {{- include "sluice.metadata" (dict "part" . "labels" $monitor.labels) | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "sluice.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
      interval: {{ $monitor.interval }}
      relabelings:
        - {action: replace, targetLabel: job, replacement: sluice/{{ .root.Release.Namespace }}/{{ .name }}}
{{- end }}
{{- end }}

{{/* A service with one port for HTTP. It takes a dict of part, name, service (its values), port and target. */}}
{{- define "sluice.webService" }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "sluice.metadata" (dict "part" .part "name" .name "annotations" .service.annotations) | nindent 2 }}
spec:
  {{- range $name, $value := pick .service "type" "externalTrafficPolicy" "loadBalancerClass" "loadBalancerSourceRanges" }}
  {{- if $value }}
  {{ $name }}: {{ toJson $value }}
  {{- end }}
  {{- end }}
  selector:
    {{- include "sluice.selector" .part | nindent 4 }}
  ports:
    {{- /* The port also takes TLS. A mesh would expect plaintext if it were named "http". */}}
    - name: web
      port: {{ .port }}
      targetPort: {{ .target }}
      {{- with .service.nodePort }}
      nodePort: {{ . }}
      {{- end }}
{{- end }}
