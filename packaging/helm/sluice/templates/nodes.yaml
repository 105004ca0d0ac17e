{{- include "sluice.checkValues" . }}
{{- include "sluice.checkUpgrade" . }}
{{- $part := dict "root" . "component" "node" "name" (include "sluice.name" .) "values" .Values }}
{{- if not (.Values.archive).restore }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "sluice.metadata" (dict "part" $part "annotations" (dict "sluice/storage" (toJson .Values.storage))) | nindent 2 }}
spec:
  serviceName: {{ quote $part.name }}
  replicas: {{ .Values.replicas }}
  # Otherwise the first pod waits for the second, which never starts.
  podManagementPolicy: Parallel
  updateStrategy:
    type: {{ .Values.updateStrategy }}
    {{- if eq .Values.updateStrategy "RollingUpdate" }}
    # Without this, `kubectl rollout status` does not wait for pods that the StatefulSet has taken over.
    rollingUpdate: {partition: 0}
    {{- end }}
  selector:
    matchLabels:
      {{- include "sluice.selector" $part | nindent 6 }}
  template:
    metadata:
      {{- include "sluice.podMetadata" $part | nindent 6 }}
    spec:
      {{- include "sluice.podFields" $part | nindent 6 }}
      containers:
        - name: sluice
          {{- include "sluice.containerFields" $part | nindent 10 }}
          {{- if eq (int .Values.replicas) 1 }}
          # A single node lists only itself. If other pods joined it, it would found a second cluster after losing its volume.
          command:
            - sh
            - -c
            - |
              case $POD in *-0) exec sluiced "$@" ;; esac
              echo "$POD does not start, because the chart was installed for one node. Raise replicas in its values, and run helm upgrade." >&2
              exit 1
            - sluiced
          {{- else }}
          command: [sluiced]
          {{- end }}
          args:
            {{- include "sluice.nodeArgs" . | nindent 12 }}
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            {{- include "sluice.nodeEnv" . | trim | nindent 12 }}
          ports:
            - {name: kafka, containerPort: 9092}
            - {name: native, containerPort: 4150}
            - {name: metrics, containerPort: 4151}
            - {name: peer, containerPort: 4152}
            - {name: web, containerPort: 8500}
          volumeMounts:
            {{- include "sluice.nodeMounts" . | trim | nindent 12 }}
      volumes:
        {{- include "sluice.nodeVolumes" . | trim | nindent 8 }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
        {{- range $name, $value := pick .Values.storage "labels" "annotations" }}
        {{- if $value }}
        {{ $name }}: {{ toJson $value }}
        {{- end }}
        {{- end }}
      spec:
        {{- include "sluice.claimSpec" . | trim | nindent 8 }}
{{- include "sluice.budget" $part }}
{{- include "sluice.monitor" $part }}
{{- end }}
{{- if .Values.serviceAccount.create }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "sluice.metadata" (dict "part" $part "name" (include "sluice.account" .) "annotations" .Values.serviceAccount.annotations) | nindent 2 }}
automountServiceAccountToken: false
{{- end }}
