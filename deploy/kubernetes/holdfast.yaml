# Three nodes with TLS and authentication. Needs the secret from make-secrets; see docs/operations/kubernetes.md.
apiVersion: v1
kind: Service
metadata:
  name: holdfast-peers
  annotations: {config.linkerd.io/opaque-ports: "4222"}
spec:
  clusterIP: None
  # Nodes become ready only after they have found each other.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: holdfast}
  ports:
    # Clients reach each node under this service's names too.
    - {name: clients, port: 4222, appProtocol: tcp}
    - {name: peers, port: 6222}
    - {name: http, port: 8222}
---
apiVersion: v1
kind: Service
metadata:
  name: holdfast
  # The server sends first, so a service mesh must not wait for the client to detect the protocol.
  annotations: {config.linkerd.io/opaque-ports: "4222"}
spec:
  selector: {app.kubernetes.io/name: holdfast}
  ports:
    - {name: clients, port: 4222, appProtocol: tcp}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: holdfast
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: holdfast}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: holdfast
spec:
  serviceName: holdfast-peers
  replicas: 3
  # The first pod cannot become ready alone.
  podManagementPolicy: Parallel
  # A rolling update would stop a second pod while one is down. ../kubernetes-ha enables it with a hook that waits.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {app.kubernetes.io/name: holdfast}
  template:
    metadata:
      labels: {app.kubernetes.io/name: holdfast}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "8222", config.linkerd.io/opaque-ports: "4222"}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app.kubernetes.io/name: holdfast}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: holdfast}
      containers:
        - name: holdfast
          image: holdfast:0.13.0
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            # A restarted pod has a new address, which the JVM would otherwise ignore for 30 seconds.
            - name: HOLDFAST_JAVA_OPTS
              value: -Dsun.net.inetaddr.ttl=2
          args:
            - server
            - --config=/etc/holdfast/holdfast.conf
            - --data=/var/lib/holdfast/data
            - --host=0.0.0.0
            - --client-advertise=$(POD).holdfast-peers.$(NAMESPACE).svc:4222
            - --tls-cert=/etc/holdfast/$(POD).pem
            - --tls-key=/etc/holdfast/$(POD).key
            - --http=8222
            - --http-host=0.0.0.0
            - --expose-metrics
            - --node=$(POD)
            - --new-cluster
            - --cluster=holdfast-0=holdfast-0.holdfast-peers:6222,holdfast-1=holdfast-1.holdfast-peers:6222,holdfast-2=holdfast-2.holdfast-peers:6222
            - --cluster-tls-cert=/etc/holdfast/$(POD).pem
            - --cluster-tls-key=/etc/holdfast/$(POD).key
            - --cluster-tls-ca=/etc/holdfast/ca.pem
          ports:
            - {name: clients, containerPort: 4222}
            - {name: peers, containerPort: 6222}
            - {name: http, containerPort: 8222}
          startupProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 2
            failureThreshold: 90
          livenessProbe:
            httpGet: {path: /healthz, port: http}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 5
            timeoutSeconds: 5
          # No CPU limit, because throttling delays heartbeats. The heap is half of the memory limit.
          resources:
            requests: {cpu: 500m, memory: 2Gi}
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/holdfast}
            - {name: config, mountPath: /etc/holdfast, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: config
          secret: {secretName: holdfast, defaultMode: 288} # 0440
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
