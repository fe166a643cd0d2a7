# A rolling update ignores disruption budgets, and stops the last pod of a StatefulSet even if the others are not ready. This policy
# makes it wait. It restricts only the StatefulSet controller: 'kubectl delete pod' always works.
# Both objects are cluster-wide, so applying them needs a cluster administrator. Give each namespace a binding of its own.
# Apply this file once, and do not delete it. Without a binding, the API server stops following EndpointSlices for policies until
# it is restarted (Kubernetes issue 130887), and a new binding would decide on stale data.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: belay-update
spec:
  failurePolicy: Fail
  paramKind: {apiVersion: discovery.k8s.io/v1, kind: EndpointSlice}
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [pods]}
    objectSelector:
      matchLabels: {app.kubernetes.io/name: belay}
  matchConditions:
    - name: by-the-statefulset-controller
      expression: request.userInfo.username == 'system:serviceaccount:kube-system:statefulset-controller'
    - name: endpoints-of-the-same-set
      expression: params.metadata.labels['kubernetes.io/service-name'] == oldObject.spec.subdomain
    # A pod whose node or coordinator is not running may always be replaced, so that an update can repair it.
    - name: running
      expression: >-
        has(oldObject.status.containerStatuses) &&
        oldObject.status.containerStatuses.exists(c, c.name == oldObject.spec.subdomain && has(c.state.running))
  variables:
    # With publishNotReadyAddresses, the condition 'serving' reflects a pod's readiness.
    - name: othersReady
      expression: >-
        !has(params.endpoints) || params.endpoints == null ? 0 : params.endpoints.filter(e,
        e.targetRef.name != oldObject.metadata.name && e.conditions.serving && !e.conditions.terminating).size()
  validations:
    # With three nodes, change the 1 to 2: a market with w.min=2 needs both other nodes.
    - expression: "variables.othersReady >= (oldObject.spec.subdomain == 'node' ? 1 : 2)"
      message: >-
        the update waits until the other pods of this StatefulSet are ready. If one of them needs the update to become ready,
        delete that pod
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: belay-update
spec:
  policyName: belay-update
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchLabels: {kubernetes.io/metadata.name: belay}
  paramRef:
    selector:
      matchExpressions:
        - {key: kubernetes.io/service-name, operator: In, values: [node, coordinator]}
    # Deny would refuse every deletion, by anyone, once the services are gone.
    parameterNotFoundAction: Allow
