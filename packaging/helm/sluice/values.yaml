# docs/operate/kubernetes.md has the steps. The chart makes no secret: it only names those that exist.

image:
  # Required, because no image is published. Build packaging/Containerfile, and push it to your registry.
  repository: ""
  # Empty: the chart's appVersion. Quote a tag such as "1.10".
  tag: ""
  # sha256:HEX. It wins over the tag.
  digest: ""
  pullPolicy: IfNotPresent
# For example [{name: registry}].
imagePullSecrets: []

# The objects are named RELEASE-sluice, or RELEASE if that contains "sluice". Don't change these two after the
# installation: new names mean new volumes.
nameOverride: ""
fullnameOverride: ""
# Empty: the nodes' names end with .svc, and the pods' search path adds any domain. Set it for clients without that path.
clusterDomain: ""
# The programs listen on [::] instead of 0.0.0.0.
ipv6: false
# Pods get the labels, too. Volume claims get neither, because their template can't change.
commonLabels: {}
commonAnnotations: {}

# The number of nodes: 1, or 3 to 64.
replicas: 3
# An upgrade may lower `replicas` only to this number. Give it with --set, after `sluice node remove`.
shrinkTo: 0

# The secret with which the nodes admit each other: 32 characters or more. It can never be changed.
clusterKey:
  # Empty: the name of the StatefulSet.
  existingSecret: ""
  key: key

auth:
  # Clients of a new cluster need a login and TLS. Only `sluice auth` changes an existing cluster.
  guarded: true
  # An optional secret with NAME:SECRET of the first administrator, for installations without `kubectl exec`.
  firstAdmin:
    existingSecret: ""
    key: admin

tls:
  # A secret with tls.crt and tls.key, and ca.crt for a private CA. Empty: the cluster has its own CA.
  existingSecret: ""
  # More names by which clients and browsers reach the nodes. The chart adds those of its services.
  names: []

# The archive is the cluster's backup. docs/operate/s3.md explains the first three values.
archive:
  # s3://BUCKET/PREFIX, or a shared folder from extraVolumeMounts. Empty: there is no archive.
  url: ""
  endpoint: ""
  region: ""
  # The secret with the output of `openssl rand -hex 32`. Keep a copy elsewhere, because a restore needs it.
  key:
    existingSecret: ""
    key: key
  # A secret with a file in AWS's format. A web identity needs serviceAccount.annotations instead.
  credentials:
    existingSecret: ""
    key: credentials
  # A point of the archive. While this is set, NO NODE RUNS, and a Job restores the point to the first node's empty volume.
  restore: ""

# The settings of docs/reference/settings.md, nested or with dots. A change restarts one pod after the other.
#   topics.auto_create: false
#   memory: {budget_bytes: 2GiB}
settings:
  # The number of threads is fixed when a volume is first used. 0 takes all cores of the machine, up to the limit of CPU.
  shards: 2

# Each node has one volume claim, which outlives the release. These values are fixed after the installation.
storage:
  size: 100Gi
  # Empty: the default class. "-": no class, for volumes that were made by hand.
  className: ""
  accessMode: ReadWriteOnce
  labels: {}
  annotations: {}

# There is no limit of CPU, because a throttled leader delays all its partitions.
resources:
  requests: {cpu: 1, memory: 4Gi}
  limits: {memory: 4Gi}

# The pod's field that becomes cluster.zone. A node without it is a zone of its own.
zoneFieldPath: metadata.labels['topology.kubernetes.io/zone']
# required: each pod gets a machine of its own. preferred or none: pods may share one, as on a laptop.
antiAffinity: required
# A podAntiAffinity here replaces that of antiAffinity.
affinity: {}
# An entry without a labelSelector gets that of the pods.
topologySpreadConstraints:
  - {maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway}
nodeSelector: {}
tolerations: []
priorityClassName: ""
podLabels: {}
podAnnotations: {}
# /livez answers during a long start, so there is no startup probe.
livenessProbe: {periodSeconds: 10, timeoutSeconds: 3, failureThreshold: 3}
readinessProbe: {periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 3}
# A node hands its groups over and writes checkpoints before it stops.
terminationGracePeriodSeconds: 60
# With OnDelete, a pod changes only when you delete it.
updateStrategy: RollingUpdate
# A drain of machines evicts one pod at a time. The number is fixed, because any two nodes may be a group's majority.
podDisruptionBudget: {enabled: true}
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

# The default seccomp profile forbids io_uring, so the nodes use threads. To allow it, copy packaging/container/seccomp.json to
# /var/lib/kubelet/seccomp/sluice.json on each machine, and set this to sluice.json. Gateways keep the default profile.
seccompProfile: ""

# These three apply to nodes and gateways. Where the platform assigns ids, as OpenShift does, set the three ids to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 4150
  runAsGroup: 4150
  # This group may read the secrets, and write to the volume.
  fsGroup: 4150
  # Otherwise each start visits all files, and opens the private keys to the group.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
# The pods never call Kubernetes, so the account has no rights, and they get no token.
serviceAccount:
  create: true
  name: ""
  # For example {eks.amazonaws.com/role-arn: ARN}, which gives the archive a web identity.
  annotations: {}

# NAME-client leads to the ready nodes, at 9092 (Kafka) and 4150. Clients then connect to each node by its own name.
service:
  annotations: {}

# NAME-http serves the console, tokens, and clients of Consul and Spring.
# This service and the gateway's also take nodePort, externalTrafficPolicy and loadBalancerClass.
http:
  service:
    type: ClusterIP
    port: 8500
    annotations: {}
    loadBalancerSourceRanges: []

# For clients outside of Kubernetes. With a domain, each node gets a load balancer, and tells all clients the name POD.DOMAIN.
external:
  domain: ""
  annotations: {}
  loadBalancerSourceRanges: []

# Nodes and gateways always serve /metrics at port 4151, without a login.
metrics:
  # Gives the pods the annotations prometheus.io/scrape and prometheus.io/port.
  scrapeAnnotations: false
  # This needs the Prometheus Operator.
  podMonitor:
    enabled: false
    interval: 30s
    labels: {}

gateway:
  enabled: false
  # null leaves the number to an autoscaler.
  replicas: 2
  # The secret with the line that `sluice auth user add front --gateway sluice-gateway` prints. An open cluster needs none.
  login:
    existingSecret: ""
    key: front.line
  # Callers' credentials need TLS: name a secret with tls.crt and tls.key, or the networks of your ingress.
  tls:
    existingSecret: ""
  trustProxy: []
  # Takes OpenTelemetry's logs and spans, at the ports 4317 and 4318 of the service NAME-otlp.
  otlp: false
  # Serves the clients of core NATS at the port 4222 of the service NAME-nats, with up to 8 gateways. In a guarded cluster it needs
  # gateway.tls. The gateways' user then needs --monitor, and the rights that these clients use.
  nats: false
  # Serves images at the service NAME-registry. The gateways' user needs --own 'objects.oci.>'.
  # Sluice's own image must come from another registry.
  registry:
    enabled: false
    # The only tags that a push may move.
    movableTags: [latest, "sha256-*", "*cache"]
    service:
      type: ClusterIP
      port: 5000
      annotations: {}
      loadBalancerSourceRanges: []
  # More flags of sluice-gateway. $(NAME) is a variable of extraEnv.
  extraArgs: []
  service:
    type: ClusterIP
    # 0: 443 with a certificate, and otherwise 80.
    port: 0
    annotations: {}
    loadBalancerSourceRanges: []
  ingress:
    enabled: false
    className: ""
    hosts: []
    # The secret with the ingress's certificate for these hosts.
    tlsSecret: ""
    annotations: {}
  # One gateway serves its callers on one core.
  resources:
    requests: {cpu: 250m, memory: 256Mi}
    limits: {memory: 1Gi}
  # The rest means the same as for the nodes.
  antiAffinity: preferred
  affinity: {}
  topologySpreadConstraints:
    - {maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway}
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  podLabels: {}
  podAnnotations: {}
  livenessProbe: {periodSeconds: 10, timeoutSeconds: 3, failureThreshold: 3}
  readinessProbe: {periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 2}
  # This must cover --stop-delay and --stop-timeout, which are 25 s together.
  terminationGracePeriodSeconds: 45
  podDisruptionBudget: {enabled: true}
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []

# More objects of the release, such as a NetworkPolicy or a Certificate. They are taken as they are.
extraObjects: []
