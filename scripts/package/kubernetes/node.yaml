# The nodes. Each pod runs a media driver, a node, a metrics exporter and the services that config.yaml adds. Read it first.
apiVersion: v1
kind: Service
metadata:
  name: node
  namespace: belay
spec:
  clusterIP: None
  # A pod becomes ready only after it has reached its peers by DNS name, so the names must resolve before then.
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
  # Set 3 for the follower in config.yaml.
  replicas: 2
  # With OrderedReady, the first pod would wait forever for its standby. With Parallel, a rolling update needs
  # admin/update-policy.yaml.
  podManagementPolicy: Parallel
  # Allows time for markets to fail back to a restarted node before the next one stops.
  minReadySeconds: 10
  selector:
    matchLabels: {app.kubernetes.io/name: belay, app.kubernetes.io/component: node}
  template:
    metadata:
      labels: {app.kubernetes.io/name: belay, app.kubernetes.io/component: node}
      annotations:
        kubectl.kubernetes.io/default-container: node
    spec:
      # On SIGTERM, a node first hands its markets over to the other node.
      terminationGracePeriodSeconds: 30
      # The media driver, the node and clients record their pids in shared memory, so they must share a PID namespace.
      shareProcessNamespace: true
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
                matchLabels: {app.kubernetes.io/name: belay, app.kubernetes.io/component: node}
      initContainers:
        # As a sidecar, the driver starts before the node and stops after it. The node needs it to hand over its markets.
        - name: driver
          restartPolicy: Always
          image: belay:0.4.0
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
        # There is no liveness probe. The node exits when a restart would help, and recovering a large journal can take a long
        # time.
        - name: node
          image: belay:0.4.0
          args: [node, /etc/belay/belay.properties]
          env:
            - name: BELAY_NODE
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - {name: BELAY_DIR, value: /var/lib/belay/node}
            # In the ConfigMap, this setting would also reach the pods of an earlier version, which reject it.
            - {name: BELAY_SERVICES_REQUIRED, value: "true"}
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
          image: belay:0.4.0
          args: [metrics, /var/lib/belay/node, --listen, "0.0.0.0:9464"]
          ports:
            - {name: metrics, containerPort: 9464}
          # Ready means that the other node may be stopped now. The body of a 503 response gives the reason if not.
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
        # The store, backups and the server for readers, as far as they are configured. In a container of their own, they cannot
        # use up the node's memory.
        - name: services
          image: belay:0.4.0
          args: [up, /etc/belay/belay.properties, --only, "kv,files,serve,redis"]
          env:
            - name: BELAY_NODE
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - {name: BELAY_DIR, value: /var/lib/belay/node}
          # Enough for backups. Add a CPU and 3Gi for a store, and a CPU and 1536Mi for remote readers.
          resources:
            limits: {cpu: 500m, memory: 1536Mi}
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
          emptyDir: {medium: Memory, sizeLimit: 1Gi}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    # Set storageClassName to a class of fast local disks, because each acknowledgement waits for an fsync.
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 100Gi}
