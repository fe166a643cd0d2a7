# The coordinators, which decide which node may run a market at W=1. Each has an embedded media driver. Read config.yaml first.
apiVersion: v1
kind: Service
metadata:
  name: coordinator
  namespace: belay
spec:
  clusterIP: None
  # A pod becomes ready only after it has reached its peers by DNS name, so the names must resolve before then.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: belay, app.kubernetes.io/component: coordinator}
  ports:
    - {name: group-0, port: 9100, protocol: UDP}
    - {name: group-1, port: 9101, protocol: UDP}
    - {name: group-2, port: 9102, protocol: UDP}
    - {name: group-3, port: 9103, protocol: UDP}
    - {name: group-4, port: 9104, protocol: UDP}
---
# The coordinators need a quorum of two out of three.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: coordinator
  namespace: belay
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: IfHealthyBudget
  selector:
    matchLabels: {app.kubernetes.io/name: belay, app.kubernetes.io/component: coordinator}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: coordinator
  namespace: belay
spec:
  serviceName: coordinator
  replicas: 3
  # With OrderedReady, the first pod would wait forever for a quorum.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels: {app.kubernetes.io/name: belay, app.kubernetes.io/component: coordinator}
  template:
    metadata:
      labels: {app.kubernetes.io/name: belay, app.kubernetes.io/component: coordinator}
    spec:
      terminationGracePeriodSeconds: 30
      # Service links could define variables that begin with BELAY_, which Belay would read as settings.
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: belay, app.kubernetes.io/component: coordinator}
      containers:
        - name: coordinator
          image: belay:0.4.0
          args: [coordinator, /etc/belay/belay.properties]
          env:
            - name: BELAY_COORDINATION_MEMBER
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - {name: BELAY_COORDINATION_DIRECTORY, value: /var/lib/belay/coordinator}
          # Ready means that there is a leader and this coordinator participates. Each probe starts a JVM, so the period is long.
          readinessProbe:
            exec:
              command: [belay, cluster, members, --self, --config, /etc/belay/belay.properties]
            periodSeconds: 30
            timeoutSeconds: 25
            failureThreshold: 1
          resources:
            limits: {cpu: "1", memory: 1Gi}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: config, mountPath: /etc/belay}
            - {name: link, mountPath: /run/belay}
            - {name: memory, mountPath: /dev/shm}
            - {name: tmp, mountPath: /tmp}
            - {name: data, mountPath: /var/lib/belay}
      volumes:
        - name: config
          configMap: {name: belay}
        # Belay rejects a world-readable secret file.
        - name: link
          secret: {secretName: link, defaultMode: 288} # 0440
        # Without this volume, /dev/shm is limited to 64 MB. Each page is charged to the container that first writes it.
        - name: memory
          emptyDir: {medium: Memory, sizeLimit: 256Mi}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    # A coordinator needs less than 100 MB, on storage that honours fsync.
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 1Gi}
