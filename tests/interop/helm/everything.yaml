# These values reach the optional parts of the templates. They leave `storage` alone, so an upgrade can add them.
image: {tag: 20261230, pullPolicy: Always}
imagePullSecrets: [first, {name: second}]
clusterDomain: corp.example
commonLabels: {team: "42"}
commonAnnotations: {note: "a: b\n{{ c }}"}
clusterKey: {existingSecret: "123", key: "no"}
auth: {firstAdmin: {existingSecret: admin}}
tls: {existingSecret: certificate, names: [console.example]}
settings: {groups.offsets_retention_ms: 1209600000, topics: {auto_create: false}}
serviceAccount: {name: broker, annotations: {role: none}}
service: {annotations: {role: clients}}
http: {service: {type: NodePort, port: 443, nodePort: 30850}}
external: {domain: sluice.example, annotations: {role: outside}, loadBalancerSourceRanges: [192.0.2.0/24]}
metrics: {scrapeAnnotations: true}
extraObjects: [{apiVersion: v1, kind: ConfigMap, metadata: {name: extra}}]
<<: &pods
  resources: {requests: {cpu: 0.5}, limits: {cpu: 2}}
  antiAffinity: required
  affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: ssd, operator: Exists}]}]}}}
  nodeSelector: {pool: "true"}
  tolerations: [{key: dedicated, operator: Exists}]
  priorityClassName: high
  podLabels: {tier: data}
  podAnnotations: {restarted: "1"}
  livenessProbe: {failureThreshold: 6}
  extraEnv: [{name: TZ, value: UTC}]
  extraVolumes: [{name: extra, configMap: {name: extra}}]
  extraVolumeMounts: [{name: extra, mountPath: /extra}]
gateway:
  <<: *pods
  enabled: true
  login: {existingSecret: front}
  tls: {existingSecret: shop}
  trustProxy: [192.0.2.0/24, "2001:db8::/32"]
  otlp: true
  nats: true
  registry: {enabled: true, movableTags: [], service: {port: 443}}
  extraArgs: [--no-access-log]
  service: {type: LoadBalancer, externalTrafficPolicy: Local, loadBalancerSourceRanges: [192.0.2.0/24]}
  ingress: {enabled: true, className: nginx, hosts: ["*.shop.example"], tlsSecret: shop}
