{{- /* The Job runs in place of the nodes, so a forgotten value can't roll a node back. No service selects its pod. */}}
{{- define "sluice.restorePod" -}}
{{- $root := .root }}
{{- $command := list "recover" "--archive" "--at" (include "sluice.text" .values.archive.restore) }}
{{- if gt (int .values.replicas) 1 }}{{ $command = concat $command (list "--nodes" (toJson .values.replicas)) }}{{ end -}}
metadata:
  {{- include "sluice.podMetadata" . | nindent 2 }}
spec:
  {{- include "sluice.podFields" . | nindent 2 }}
  restartPolicy: Never
  containers:
    - name: restore
      {{- omit (include "sluice.containerFields" . | fromYaml) "livenessProbe" "readinessProbe" | toYaml | nindent 6 }}
      command: [sluiced]
      args:
        {{- append $command "--yes" | toYaml | nindent 8 }}
        {{- include "sluice.nodeArgs" $root | nindent 8 }}
      env:
        - {name: POD, value: {{ .name }}-0}
        {{- include "sluice.nodeEnv" $root | trim | nindent 8 }}
      volumeMounts:
        {{- include "sluice.nodeMounts" $root | trim | nindent 8 }}
  volumes:
    - {name: data, persistentVolumeClaim: {claimName: data-{{ .name }}-0}}
    {{- include "sluice.nodeVolumes" $root | trim | nindent 4 }}
{{- end }}

{{- if (.Values.archive).restore }}
{{- $part := dict "root" . "component" "restore" "name" (include "sluice.name" .) "values" .Values }}
{{- $pod := include "sluice.restorePod" $part }}
apiVersion: batch/v1
kind: Job
metadata:
  {{- /* Kubernetes can't change a Job's pod, so corrected values need a Job with another name. */}}
  {{- include "sluice.metadata" (dict "part" $part "name" (printf "%s-restore-%s" (trunc 46 $part.name) (sha256sum $pod | trunc 8))) | nindent 2 }}
spec:
  backoffLimit: 2
  template:
    {{- $pod | nindent 4 }}
{{- /* The StatefulSet finds this claim by its name. Helm would refuse to take over a claim that exists. */}}
{{- $claim := printf "data-%s-0" $part.name }}
{{- if not (lookup "v1" "PersistentVolumeClaim" .Release.Namespace $claim) }}
{{- $kept := dict "helm.sh/resource-policy" "keep" "argocd.argoproj.io/sync-options" "Prune=false,Delete=false" }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $claim }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{ merge (include "sluice.selector" (dict "root" . "component" "node") | fromYaml) (.Values.storage.labels | default dict) | toJson }}
  annotations: {{ merge $kept (.Values.storage.annotations | default dict) | toJson }}
spec:
  {{- include "sluice.claimSpec" . | trim | nindent 2 }}
{{- end }}
{{- end }}
