{{- $part := dict "root" . "component" "node" "name" (include "sluice.name" .) -}}
apiVersion: v1
kind: Service
metadata:
  {{- include "sluice.metadata" (dict "part" $part) | nindent 2 }}
spec:
  clusterIP: None
  # The pods must find each other before they are ready.
  publishNotReadyAddresses: true
  selector:
    {{- include "sluice.selector" $part | nindent 4 }}
  ports:
    - {name: kafka, port: 9092}
    - {name: native, port: 4150}
    - {name: metrics, port: 4151}
    - {name: peer, port: 4152}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "sluice.metadata" (dict "part" $part "name" (print $part.name "-client") "annotations" .Values.service.annotations) | nindent 2 }}
spec:
  selector:
    {{- include "sluice.selector" $part | nindent 4 }}
  ports:
    - {name: kafka, port: 9092}
    - {name: native, port: 4150}
{{- with .Values.http.service }}
{{- include "sluice.webService" (dict "part" $part "name" (print $part.name "-http") "service" . "port" (.port | default 8500) "target" 8500) }}
{{- end }}
{{- $external := .Values.external }}
{{- if $external.domain }}
{{- range until (int .Values.replicas) }}
{{- $pod := printf "%s-%d" $part.name . }}
{{- $annotations := merge (dict "external-dns.alpha.kubernetes.io/hostname" (print $pod "." $external.domain)) ($external.annotations | default dict) }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "sluice.metadata" (dict "part" $part "name" $pod "annotations" $annotations) | nindent 2 }}
spec:
  type: LoadBalancer
  # A node can lead partitions before it is ready.
  publishNotReadyAddresses: true
  {{- with $external.loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  selector:
    statefulset.kubernetes.io/pod-name: {{ $pod }}
  ports:
    - {name: kafka, port: 9092}
    - {name: native, port: 4150}
{{- end }}
{{- end }}
