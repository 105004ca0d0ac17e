# The objects of the manual before the chart. Their users must be able to move to the chart.
apiVersion: v1
kind: Service
metadata: {name: sluice}
spec:
  clusterIP: None
  publishNotReadyAddresses: true   # the pods must find each other before they are ready
  selector: {app: sluice}
---
apiVersion: policy/v1
kind: PodDisruptionBudget          # a drain of machines evicts one pod at a time
metadata: {name: sluice}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app: sluice}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: sluice}
spec:
  serviceName: sluice
  replicas: 3
  podManagementPolicy: Parallel    # otherwise the first pod waits for the second, which never starts
  selector: {matchLabels: {app: sluice}}
  template:
    metadata: {labels: {app: sluice}}
    spec:
      terminationGracePeriodSeconds: 60
      securityContext: {fsGroup: 4150, fsGroupChangePolicy: OnRootMismatch}
      affinity:
        podAntiAffinity:           # each pod gets a machine of its own
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: sluice}}}
      topologySpreadConstraints:   # the zones get equal numbers of pods
        - {maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: sluice}}}
      containers:
        - name: sluice
          image: REGISTRY/sluice:VERSION   # where you have pushed the image
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: SPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: ZONE, valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}}
          args:
            - --set=kafka.advertise=$(POD).sluice.$(SPACE).svc
            - --set=cluster.join=sluice-0.sluice,sluice-1.sluice,sluice-2.sluice
            - --set=cluster.key_file=/run/secrets/cluster/key
            - --set=cluster.zone=$(ZONE)
          livenessProbe: {httpGet: {path: /livez, port: 4151}}
          readinessProbe: {httpGet: {path: /readyz, port: 4151}}
          volumeMounts:
            - {name: data, mountPath: /var/lib/sluice}
            - {name: cluster, mountPath: /run/secrets/cluster}
      volumes: [{name: cluster, secret: {secretName: sluice}}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 100Gi}}}
