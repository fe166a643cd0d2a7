# For the Prometheus Operator: scrapes the pods defined in ../kubernetes, ready or not, under the job name that the alerts expect.
# Add the labels that the podMonitorSelector of your Prometheus requires. Give each additional cluster its own job name.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: belay
  namespace: belay
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: belay}
  podMetricsEndpoints:
    - port: metrics
      interval: 5s
      relabelings:
        - {action: replace, targetLabel: job, replacement: belay}
        # A pod keeps its name when it is replaced, but not its address.
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
