# The coordinators, which decide which node goes on alone. Each has its media driver inside. See config.yaml first.
apiVersion: v1
kind: Service
metadata:
  name: coordinator
  namespace: belay
spec:
  clusterIP: None
  # None is ready before it has reached the others, by these names.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: belay, app.kubernetes.io/component: coordinator}
  ports:
    - {name: group-0, port: 9100, protocol: UDP}
    - {name: group-1, port: 9101, protocol: UDP}
    - {name: group-2, port: 9102, protocol: UDP}
    - {name: group-3, port: 9103, protocol: UDP}
    - {name: group-4, port: 9104, protocol: UDP}
---
# They decide while two of the three run.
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
  # One after the other, the first would wait for ever to be ready.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels: {app.kubernetes.io/name: belay, app.kubernetes.io/component: coordinator}
  template:
    metadata:
      labels: {app.kubernetes.io/name: belay, app.kubernetes.io/component: coordinator}
    spec:
      terminationGracePeriodSeconds: 30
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
                matchLabels: {app.kubernetes.io/name: belay, app.kubernetes.io/component: coordinator}
      containers:
        - name: coordinator
          image: belay:0.2.0
          args: [coordinator, /etc/belay/belay.properties]
          env:
            - name: BELAY_COORDINATION_MEMBER
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - {name: BELAY_COORDINATION_DIRECTORY, value: /var/lib/belay/coordinator}
          # Ready means that there is a leader and this coordinator takes part. Each probe starts a JVM, so they are rare.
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
        # A secret that all users may read is refused.
        - name: link
          secret: {secretName: link, defaultMode: 288} # 0440
        # A pod has 64 MB without it. It counts as memory of the container that first writes a page.
        - name: memory
          emptyDir: {medium: Memory, sizeLimit: 256Mi}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    # Less than 100 MB, of a disk that syncs.
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 1Gi}
