# Restricts access to Belay's pods. It takes effect only with a network plugin that enforces policies. Outgoing traffic is not
# restricted. Add a rule for each port that you add, such as those of 'belay serve', 'files run' and 'kv serve'.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: belay
  namespace: belay
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: belay}
  policyTypes: [Ingress]
  ingress:
    # Nodes and coordinators reach each other on all UDP ports, since responses to 'belay cluster' may use ephemeral ports.
    - from:
        - podSelector:
            matchLabels: {app.kubernetes.io/name: belay}
      ports:
        - {protocol: UDP}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: node
  namespace: belay
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: belay, app.kubernetes.io/component: node}
  policyTypes: [Ingress]
  ingress:
    # Trading processes in other pods: kubectl label namespace NAME belay-clients=true
    - from:
        - namespaceSelector:
            matchLabels: {belay-clients: "true"}
      ports:
        - {protocol: UDP, port: 20125}
    # Prometheus: kubectl label namespace NAME belay-monitoring=true. The kubelet's probes need no rule.
    - from:
        - namespaceSelector:
            matchLabels: {belay-monitoring: "true"}
      ports:
        - {protocol: TCP, port: 9464}
