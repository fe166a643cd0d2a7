# The nodes: each pod has a media driver, a node, and their metrics. See config.yaml first.
apiVersion: v1
kind: Service
metadata:
  name: node
  namespace: belay
spec:
  clusterIP: None
  # None is ready before it has reached the others, by these names.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: belay, app.kubernetes.io/component: node}
  ports:
    - {name: peers, port: 20123, protocol: UDP}
    - {name: clients, port: 20125, protocol: UDP}
    - {name: metrics, port: 9464, protocol: TCP}
---
# A node is ready when its peer may be stopped, so a pod can be evicted only while the other one is ready. Drain one machine at a
# time: kubectl drain MACHINE --ignore-daemonsets --delete-emptydir-data
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: node
  namespace: belay
spec:
  maxUnavailable: 1
  # AlwaysAllow would also evict an unready pod that has the only current replica.
  unhealthyPodEvictionPolicy: IfHealthyBudget
  selector:
    matchLabels: {app.kubernetes.io/name: belay, app.kubernetes.io/component: node}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: node
  namespace: belay
spec:
  serviceName: node
  replicas: 2
  # With OrderedReady the first pod would wait for its standby for ever. With Parallel an update needs the update policy.
  podManagementPolicy: Parallel
  # Lets markets return to a restarted node before the next one stops.
  minReadySeconds: 10
  selector:
    matchLabels: {app.kubernetes.io/name: belay, app.kubernetes.io/component: node}
  template:
    metadata:
      labels: {app.kubernetes.io/name: belay, app.kubernetes.io/component: node}
      annotations:
        kubectl.kubernetes.io/default-container: node
    spec:
      # A node that is told to stop first leaves its markets to the other one.
      terminationGracePeriodSeconds: 30
      # Driver, node and clients note their pids in shared memory.
      shareProcessNamespace: true
      # Belay takes variables that begin with BELAY_ for settings.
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
                matchLabels: {app.kubernetes.io/name: belay, app.kubernetes.io/component: node}
      initContainers:
        # As a sidecar it starts before the node, and is stopped after it: the node needs it to leave its markets.
        - name: driver
          restartPolicy: Always
          image: belay:0.2.0
          args: [driver, /etc/belay/belay.properties]
          resources:
            limits: {cpu: "1", memory: 1536Mi}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: config, mountPath: /etc/belay}
            - {name: link, mountPath: /run/belay}
            - {name: memory, mountPath: /dev/shm}
            - {name: tmp, mountPath: /tmp}
      containers:
        # No probe restarts it. It ends by itself where that helps, and reading a long journal takes what it takes.
        - name: node
          image: belay:0.2.0
          args: [node, /etc/belay/belay.properties]
          env:
            - name: BELAY_NODE
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - {name: BELAY_DIR, value: /var/lib/belay/node}
          resources:
            limits: {cpu: "2", memory: 3Gi}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: config, mountPath: /etc/belay}
            - {name: link, mountPath: /run/belay}
            - {name: memory, mountPath: /dev/shm}
            - {name: tmp, mountPath: /tmp}
            - {name: data, mountPath: /var/lib/belay}
        - name: metrics
          image: belay:0.2.0
          args: [metrics, /var/lib/belay/node, --listen, "0.0.0.0:9464"]
          ports:
            - {name: metrics, containerPort: 9464}
          # Ready means that the other node may be stopped now. The body of a 503 says why not.
          readinessProbe:
            httpGet: {path: /readyz, port: metrics}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 1
          resources:
            limits: {cpu: 500m, memory: 256Mi}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: config, mountPath: /etc/belay}
            - {name: memory, mountPath: /dev/shm}
            - {name: tmp, mountPath: /tmp}
            - {name: data, mountPath: /var/lib/belay, readOnly: true}
      volumes:
        - name: config
          configMap: {name: belay}
        # A secret that all users may read is refused.
        - name: link
          secret: {secretName: link, defaultMode: 288} # 0440
        # A pod has 64 MB without it. It counts as memory of the container that first writes a page.
        - name: memory
          emptyDir: {medium: Memory, sizeLimit: 1Gi}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    # Name a storageClassName of fast local disks: each acknowledgement waits for a sync.
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 100Gi}
