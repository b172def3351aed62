# Three members with a volume each. See docs/containers.md.
apiVersion: v1
kind: Service
metadata:
  name: kv
spec:
  clusterIP: None
  publishNotReadyAddresses: true      # members must find each other before they are ready
  selector: {app: kv}
  ports:
    - {name: client, port: 2379}
    - {name: peer, port: 2380}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: kv
spec:
  serviceName: kv
  replicas: 3
  podManagementPolicy: Parallel       # a member is ready only when a majority runs
  selector:
    matchLabels: {app: kv}
  template:
    metadata:
      labels: {app: kv}
    spec:
      enableServiceLinks: false       # Kubernetes would add KV_... variables, which look like settings
      securityContext: {runAsNonRoot: true, fsGroup: 1654}
      affinity:
        podAntiAffinity:              # one member per machine
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: kv}
      containers:
        - name: kvnode
          image: registry.example/kvnode
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
          args:
            - --name=$(POD)
            - --data-dir=/data/kv
            - --listen-client-urls=http://0.0.0.0:2379
            - --advertise-client-urls=http://$(POD).kv:2379
            - --listen-peer-urls=http://0.0.0.0:2380
            - --initial-advertise-peer-urls=http://$(POD).kv:2380
            - --initial-cluster=kv-0=http://kv-0.kv:2380,kv-1=http://kv-1.kv:2380,kv-2=http://kv-2.kv:2380
            - --listen-metrics-urls=http://0.0.0.0:2381
          startupProbe:               # the port opens only after the data is loaded: allow an hour
            httpGet: {path: /livez, port: 2381}
            periodSeconds: 2
            failureThreshold: 1800
          livenessProbe:
            httpGet: {path: /livez, port: 2381}
            periodSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: 2381}
          resources:
            requests: {cpu: 500m, memory: 2Gi}
            limits: {memory: 2Gi}
          volumeMounts:
            - {name: data, mountPath: /data}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 10Gi}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: kv
spec:
  maxUnavailable: 1                   # draining machines stops one member at a time
  selector:
    matchLabels: {app: kv}
