{{- if .Values.gateway.enabled }}
{{- $gateway := .Values.gateway }}
{{- $registry := $gateway.registry | default dict }}
{{- $name := include "sluice.name" . }}
{{- $any := include "sluice.anyHost" . }}
{{- $part := dict "root" . "component" "gateway" "name" (print $name "-gateway") "values" $gateway -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "sluice.metadata" (dict "part" $part) | nindent 2 }}
spec:
  {{- if not (kindIs "invalid" $gateway.replicas) }}
  replicas: {{ $gateway.replicas }}
  {{- end }}
  {{- if eq $gateway.antiAffinity "required" }}
  # A new pod may find no machine until an old one has left.
  strategy: {rollingUpdate: {maxUnavailable: 1}}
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
        - name: gateway
          {{- include "sluice.containerFields" $part | nindent 10 }}
          command: [sluice-gateway]
          args:
            {{- if $gateway.login.existingSecret }}
            - --broker=file:/run/secrets/login/line
            {{- else }}
            - --broker={{ $name }}-client.{{ include "sluice.domain" . }}:4150
            {{- end }}
            - --listen={{ $any }}:8000
            - --admin-listen={{ $any }}:4151
            - --cache-dir=/cache/gateway
            {{- if $gateway.tls.existingSecret }}
            - --tls-cert=/run/secrets/gateway-tls/tls.crt
            - --tls-key=/run/secrets/gateway-tls/tls.key
            {{- end }}
            {{- if $gateway.otlp }}
            - --otlp={{ $any }}:4317
            - --otlp={{ $any }}:4318
            {{- end }}
            {{- if $gateway.nats }}
            - --nats={{ $any }}:4222
            {{- end }}
            {{- if $registry.enabled }}
            - --registry={{ $any }}:5000
            - --movable-tags
            - {{ join "," $registry.movableTags | quote }}
            {{- end }}
            {{- range $gateway.trustProxy }}
            - --trust-proxy={{ . }}
            {{- end }}
            {{- with $gateway.extraArgs }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- with $gateway.extraEnv }}
          env:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          ports:
            - {name: web, containerPort: 8000}
            - {name: metrics, containerPort: 4151}
            {{- if $gateway.otlp }}
            - {name: otlp-grpc, containerPort: 4317}
            - {name: otlp-http, containerPort: 4318}
            {{- end }}
            {{- if $gateway.nats }}
            - {name: nats, containerPort: 4222}
            {{- end }}
            {{- if $registry.enabled }}
            - {name: registry, containerPort: 5000}
            {{- end }}
          volumeMounts:
            - {name: cache, mountPath: /cache}
            {{- if $gateway.login.existingSecret }}
            - {name: login, mountPath: /run/secrets/login, readOnly: true}
            {{- end }}
            {{- if $gateway.tls.existingSecret }}
            - {name: gateway-tls, mountPath: /run/secrets/gateway-tls, readOnly: true}
            {{- end }}
            {{- if .Values.tls.existingSecret }}
            - {name: tls, mountPath: /run/secrets/tls, readOnly: true}
            {{- end }}
            {{- with $gateway.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - {name: cache, emptyDir: {}}
        {{- with $gateway.login.existingSecret }}
        - name: login
          secret:
            secretName: {{ quote . }}
            defaultMode: 288  # 0440
            items: [{key: {{ quote $gateway.login.key }}, path: line}]
        {{- end }}
        {{- with $gateway.tls.existingSecret }}
        - {name: gateway-tls, secret: {secretName: {{ quote . }}, defaultMode: 288}}
        {{- end }}
        {{- with .Values.tls.existingSecret }}
        # A gateway gets the nodes' CA, and never their key. The secret of a public CA has no ca.crt.
        - {name: tls, secret: {secretName: {{ quote . }}, optional: true, items: [{key: ca.crt, path: ca.crt}]}}
        {{- end }}
        {{- with $gateway.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
{{- include "sluice.budget" $part }}
{{- include "sluice.monitor" $part }}
{{- include "sluice.webService" (dict "part" $part "service" $gateway.service "port" (include "sluice.gatewayPort" .) "target" 8000) }}
{{- if $gateway.otlp }}
---
# These ports have a service of their own, so that a load balancer for callers does not open them.
apiVersion: v1
kind: Service
metadata:
  {{- include "sluice.metadata" (dict "part" $part "name" (print $name "-otlp")) | nindent 2 }}
spec:
  selector:
    {{- include "sluice.selector" $part | nindent 4 }}
  ports:
    - {name: otlp-grpc, port: 4317}
    - {name: otlp-http, port: 4318}
{{- end }}
{{- if $gateway.nats }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "sluice.metadata" (dict "part" $part "name" (print $name "-nats")) | nindent 2 }}
spec:
  selector:
    {{- include "sluice.selector" $part | nindent 4 }}
  ports:
    # The server speaks first, so a mesh must not wait to detect the protocol.
    - {name: nats, port: 4222, appProtocol: tcp}
{{- end }}
{{- if $registry.enabled }}
{{- include "sluice.webService" (dict "part" $part "name" (print $name "-registry") "service" $registry.service "port" ($registry.service.port | default 5000) "target" 5000) }}
{{- end }}
{{- if $gateway.ingress.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  {{- include "sluice.metadata" (dict "part" $part "annotations" $gateway.ingress.annotations) | nindent 2 }}
spec:
  {{- with $gateway.ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- with $gateway.ingress.tlsSecret }}
  tls:
    - {secretName: {{ quote . }}, hosts: {{ toJson $gateway.ingress.hosts }}}
  {{- end }}
  rules:
    {{- range $gateway.ingress.hosts }}
    - host: {{ quote . }}
      http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: {{ $part.name }}, port: {name: web}}}}
    {{- end }}
{{- end }}
{{- end }}
