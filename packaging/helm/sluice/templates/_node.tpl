{{/* The fields that the nodes share with the Job of a restore. */}}

{{- define "sluice.nodeEnv" }}
{{- with .Values.zoneFieldPath }}
- {name: ZONE, valueFrom: {fieldRef: {fieldPath: {{ quote . }}}}}
{{- end }}
# Under `kubectl exec`, `sluice` uses the admin socket, and keeps logins out of the data directory.
- {name: SLUICE_BROKER, value: /var/lib/sluice}
- {name: HOME, value: /tmp}
{{- with .Values.extraEnv }}
{{- toYaml . | nindent 0 }}
{{- end }}
{{- end }}

{{- define "sluice.nodeMounts" }}
- {name: data, mountPath: /var/lib/sluice}
- {name: tmp, mountPath: /tmp}
- {name: cluster, mountPath: /run/secrets/cluster, readOnly: true}
{{- if .Values.auth.firstAdmin.existingSecret }}
- {name: admin, mountPath: /run/secrets/admin, readOnly: true}
{{- end }}
{{- if .Values.tls.existingSecret }}
- {name: tls, mountPath: /run/secrets/tls, readOnly: true}
{{- end }}
{{- range $name, $secret := pick (.Values.archive | default dict) "key" "credentials" }}
{{- if $secret.existingSecret }}
- {name: archive-{{ $name }}, mountPath: /run/secrets/archive-{{ $name }}, readOnly: true}
{{- end }}
{{- end }}
{{- with .Values.extraVolumeMounts }}
{{- toYaml . | nindent 0 }}
{{- end }}
{{- end }}

{{- define "sluice.nodeVolumes" }}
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
{{- range $name, $secret := pick (.Values.archive | default dict) "key" "credentials" }}
{{- if $secret.existingSecret }}
- name: archive-{{ $name }}
  secret:
    secretName: {{ quote $secret.existingSecret }}
    defaultMode: 288
    items: [{key: {{ quote $secret.key }}, path: {{ $name }}}]
{{- end }}
{{- end }}
{{- with .Values.extraVolumes }}
{{- toYaml . | nindent 0 }}
{{- end }}
{{- end }}

{{- define "sluice.claimSpec" }}
accessModes: [{{ .Values.storage.accessMode }}]
{{- with .Values.storage.className }}
storageClassName: {{ eq . "-" | ternary "" . | quote }}
{{- end }}
resources:
  requests:
    storage: {{ .Values.storage.size }}
{{- end }}
