{{/* The refusals that need a sentence. values.schema.json checks names and types. */}}

{{- define "sluice.checkValues" -}}
{{- if not .Values.image.repository }}
  {{- fail "image.repository is required, because no image is published. Build packaging/Containerfile, push it, and add --set image.repository=REGISTRY/sluice" }}
{{- end }}
{{- if regexMatch "[@\\s]|://|:[^/]*$" .Values.image.repository }}
  {{- fail (printf "image.repository is %q, but must look like REGISTRY/sluice. The version belongs in image.tag or image.digest" .Values.image.repository) }}
{{- end }}
{{- $replicas := int .Values.replicas }}
{{- if or (lt $replicas 1) (eq $replicas 2) (gt $replicas 64) }}
  {{- fail (printf "replicas is %d. Use 1, or 3 to 64: a failover needs three nodes" $replicas) }}
{{- end }}
{{- with .Values.archive }}
  {{- if and .url (not (.key).existingSecret) }}
    {{- fail "archive.url needs archive.key.existingSecret. Name a secret with the output of `openssl rand -hex 32`, and keep a copy outside of Kubernetes" }}
  {{- end }}
  {{- if and (not .url) (or .restore .endpoint .region (.key).existingSecret (.credentials).existingSecret) }}
    {{- fail "archive.url is empty, and the other values of archive need it. Set it to s3://BUCKET/PREFIX" }}
  {{- end }}
{{- end }}
{{- $gateway := .Values.gateway }}
{{- if and $gateway.enabled .Values.auth.guarded (not $gateway.login.existingSecret) }}
  {{- fail "gateway.login.existingSecret is required in a guarded cluster. Name a secret whose key front.line has the output of `sluice auth user add front --gateway sluice-gateway`. The gateways wait until it exists" }}
{{- end }}
{{- if and ($gateway.registry).enabled (not $gateway.enabled) }}
  {{- fail "gateway.registry.enabled needs gateway.enabled, because the gateways serve the registry" }}
{{- end }}
{{- if and $gateway.nats (not $gateway.enabled) }}
  {{- fail "gateway.nats needs gateway.enabled, because the gateways serve NATS' clients" }}
{{- end }}
{{- if and $gateway.nats .Values.auth.guarded (not $gateway.tls.existingSecret) }}
  {{- fail "gateway.nats needs gateway.tls.existingSecret in a guarded cluster, because NATS' clients may log in only over TLS" }}
{{- end }}
{{- if and $gateway.nats (gt (int $gateway.replicas) 8) }}
  {{- fail "gateway.nats works with at most 8 gateways. Lower gateway.replicas" }}
{{- end }}
{{- if and $gateway.enabled $gateway.ingress.enabled (not $gateway.ingress.hosts) }}
  {{- fail "gateway.ingress.hosts is empty. List the names by which callers reach the gateways" }}
{{- end }}
{{- range $value, $labels := dict "commonLabels" .Values.commonLabels "podLabels" .Values.podLabels "gateway.podLabels" $gateway.podLabels }}
  {{- range $label, $_ := pick ($labels | default dict) "app.kubernetes.io/name" "app.kubernetes.io/instance" "app.kubernetes.io/component" }}
    {{- fail (printf "%s: the chart finds its pods by %s. Choose another label" $value $label) }}
  {{- end }}
{{- end }}
{{- end }}

{{/* The installed StatefulSet can only cause a refusal. It never changes the output, so `helm template` gives the same objects. */}}
{{- define "sluice.checkUpgrade" -}}
{{- $name := include "sluice.name" . }}
{{- with and .Release.IsUpgrade (not (.Values.archive).restore) (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) }}
  {{- $replicas := int $.Values.replicas }}
  {{- if and (lt $replicas (int .spec.replicas)) (ne $replicas (int $.Values.shrinkTo)) }}
    {{- fail (printf "replicas would fall from %d to %d, and partitions could lose their majority. Run `sluice node remove` for each pod that goes, and then add --set shrinkTo=%d (docs/operate/kubernetes-changes.md)" (int .spec.replicas) $replicas $replicas) }}
  {{- end }}
  {{- range $key, $value := dig "metadata" "annotations" "sluice/storage" "{}" . | fromJson }}
    {{- if ne (toJson ($value | default "")) (toJson (get $.Values.storage $key | default "")) }}
      {{- fail (printf "storage.%s was %s, and Kubernetes can't change it in a StatefulSet. Change the volume claims, run `kubectl -n %s delete statefulset %s --cascade=orphan`, and upgrade again. The pods keep running" $key (toJson $value) $.Release.Namespace $name) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}
