{{- include "sluice.checkValues" . }}
{{- include "sluice.checkUpgrade" . }}
{{- $part := dict "root" . "component" "node" "name" (include "sluice.name" .) "values" .Values -}}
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
          command: [sluiced]
          args:
            {{- include "sluice.nodeArgs" . | nindent 12 }}
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            {{- with .Values.zoneFieldPath }}
            - {name: ZONE, valueFrom: {fieldRef: {fieldPath: {{ quote . }}}}}
            {{- end }}
            # Under `kubectl exec`, `sluice` uses the admin socket, and keeps logins out of the data directory.
            - {name: SLUICE_BROKER, value: /var/lib/sluice}
            - {name: HOME, value: /tmp}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: kafka, containerPort: 9092}
            - {name: native, containerPort: 4150}
            - {name: metrics, containerPort: 4151}
            - {name: peer, containerPort: 4152}
            - {name: web, containerPort: 8500}
          volumeMounts:
            - {name: data, mountPath: /var/lib/sluice}
            - {name: tmp, mountPath: /tmp}
            - {name: cluster, mountPath: /run/secrets/cluster, readOnly: true}
            {{- if .Values.auth.firstAdmin.existingSecret }}
            - {name: admin, mountPath: /run/secrets/admin, readOnly: true}
            {{- end }}
            {{- if .Values.tls.existingSecret }}
            - {name: tls, mountPath: /run/secrets/tls, readOnly: true}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        - name: cluster
          secret:
            secretName: {{ include "sluice.keySecret" . | quote }}
            defaultMode: 288  # 0440
            items: [{key: {{ quote .Values.clusterKey.key }}, path: key}]
        {{- with .Values.auth.firstAdmin.existingSecret }}
        - name: admin
          secret:
            secretName: {{ quote . }}
            defaultMode: 288
            items: [{key: {{ quote $.Values.auth.firstAdmin.key }}, path: admin}]
        {{- end }}
        {{- with .Values.tls.existingSecret }}
        - {name: tls, secret: {secretName: {{ quote . }}, defaultMode: 288}}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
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
        accessModes: [{{ .Values.storage.accessMode }}]
        {{- with .Values.storage.className }}
        storageClassName: {{ eq . "-" | ternary "" . | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
{{- include "sluice.budget" $part }}
{{- include "sluice.monitor" $part }}
{{- if .Values.serviceAccount.create }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "sluice.metadata" (dict "part" $part "name" (include "sluice.account" .) "annotations" .Values.serviceAccount.annotations) | nindent 2 }}
automountServiceAccountToken: false
{{- end }}
