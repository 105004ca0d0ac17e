{{/* The command line of a node. It is the same for all sizes from 3 on, so growth restarts no pod. */}}

{{/* Helm reads each number of a file as a float, and would print 604800000 as 6.048e+08. */}}
{{- define "sluice.text" -}}
{{- if kindIs "slice" . }}{{ join "," . }}{{ else if kindIs "string" . }}{{ . }}{{ else }}{{ toJson . }}{{ end -}}
{{- end }}

{{/* Copies the nested settings of `from` into the dict `into`, with dots in their names. */}}
{{- define "sluice.flatten" -}}
{{- range $key, $value := .from }}
  {{- $name := print $.prefix $key }}
  {{- if kindIs "map" $value }}
    {{- include "sluice.flatten" (dict "from" $value "into" $.into "prefix" (print $name ".")) }}
  {{- else if not (kindIs "invalid" $value) }}
    {{- if not (regexMatch "^[a-z_]+(\\.[a-z0-9_]+)?$" $name) }}
      {{- fail (printf "settings: %q is no setting. The names look like topics.auto_create, and `sluiced --help` lists them" $name) }}
    {{- end }}
    {{- if hasKey $.into $name }}
      {{- fail (printf "settings: %s is given twice, nested and with a dot. Use one form; --set writes the dot as \\." $name) }}
    {{- end }}
    {{- /* Kubernetes would replace $(NAME), and turns $$ into $. */}}
    {{- $_ := include "sluice.text" $value | replace "$" "$$" | set $.into $name }}
  {{- end }}
{{- end }}
{{- end }}

{{/* The names of a pod and of the services, in each form that the search path resolves. */}}
{{- define "sluice.tlsNames" -}}
{{- $name := include "sluice.name" . }}
{{- $space := print "." .Release.Namespace }}
{{- $names := list }}
{{- range $host := list (print "$(POD)." $name) $name (print $name "-client") (print $name "-http") }}
  {{- range list "" $space (print $space ".svc") (print $space ".svc." ($.Values.clusterDomain | default "cluster.local")) }}
    {{- $names = print $host . | append $names }}
  {{- end }}
{{- end }}
{{- concat $names (.Values.tls.names | default list) | join "," }}
{{- end }}

{{- define "sluice.nodeArgs" -}}
{{- $any := include "sluice.anyHost" . }}
{{- $name := include "sluice.name" . }}
{{- $pods := printf "%s.%s" $name (include "sluice.domain" .) }}
{{- /* A single node lists itself. It founds a cluster of one, which later pods join while it serves. */}}
{{- $founders := list }}
{{- range until (min .Values.replicas 3 | int) }}{{ $founders = printf "%s-%d.%s" $name . $pods | append $founders }}{{ end }}
{{- $own := dict
      "data_dir" "/var/lib/sluice"
      "kafka.listen" (print $any ":9092")
      "native.listen" (print $any ":4150")
      "metrics.listen" (print $any ":4151")
      "peer.listen" (print $any ":4152")
      "http.listen" (print $any ":8500")
      "kafka.advertise" (print "$(POD)." (.Values.external.domain | default $pods))
      "peer.advertise" (print "$(POD)." $pods)
      "cluster.join" (join "," $founders)
      "cluster.key_file" "/run/secrets/cluster/key"
      "auth.new_directory" (.Values.auth.guarded | ternary "guarded" "open")
      "tls.names" (include "sluice.tlsNames" .) }}
{{- if .Values.zoneFieldPath }}{{ $_ := set $own "cluster.zone" "$(ZONE)" }}{{ end }}
{{- if .Values.auth.firstAdmin.existingSecret }}{{ $_ := set $own "auth.first_admin" "/run/secrets/admin/admin" }}{{ end }}
{{- if .Values.tls.existingSecret }}{{ $_ := merge $own (dict "tls.cert" "/run/secrets/tls/tls.crt" "tls.key" "/run/secrets/tls/tls.key") }}{{ end }}
{{- with .Values.archive }}
  {{- range $setting, $value := pick . "url" "endpoint" "region" }}
    {{- if $value }}{{ $_ := replace "$" "$$" $value | set $own (print "archive." $setting) }}{{ end }}
  {{- end }}
  {{- if (.key).existingSecret }}{{ $_ := set $own "archive.key_file" "/run/secrets/archive-key/key" }}{{ end }}
  {{- if (.credentials).existingSecret }}{{ $_ := set $own "archive.credentials" "/run/secrets/archive-credentials/credentials" }}{{ end }}
{{- end }}

{{- $given := dict }}
{{- include "sluice.flatten" (dict "from" .Values.settings "into" $given "prefix" "") }}
{{- $instead := dict
      "data_dir" "storage" "http.listen" "http.service" "kafka.advertise" "external.domain" "native.advertise" "external.domain"
      "peer.advertise" "clusterDomain" "cluster.join" "replicas" "cluster.key_file" "clusterKey" "cluster.zone" "zoneFieldPath"
      "auth.new_directory" "auth.guarded" "tls.names" "tls.names" "archive.url" "archive.url" "archive.key_file" "archive.key" }}
{{- range $setting, $_ := $given }}
  {{- if or (hasKey $own $setting) (hasKey $instead $setting) }}
    {{- $cure := hasKey $instead $setting | ternary (print ", and use the value " (get $instead $setting)) "" }}
    {{- fail (printf "settings: the chart sets %s itself. Remove it%s" $setting $cure) }}
  {{- end }}
{{- end }}
{{- /* YAML reads the word off as false. */}}
{{- if eq (get $given "log_level") "false" }}{{ $_ := set $given "log_level" "off" }}{{ end }}

{{- $args := list }}
{{- range $setting, $value := merge $own $given (dict "auth.issuer" (include "sluice.httpUrl" .)) }}
  {{- $args = printf "--set=%s=%s" $setting $value | append $args }}
{{- end }}
{{- toYaml $args }}
{{- end }}
