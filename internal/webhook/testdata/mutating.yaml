apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: aa-sluice
webhooks:
- admissionReviewVersions:
  - v1
  clientConfig:
    caBundle: YXV0aG9yaXR5
    service:
      name: sluice
      namespace: sluice-system
      path: /mutate
  failurePolicy: Ignore
  matchConditions:
  - expression: '!has(object.metadata.annotations) || !(''kubernetes.io/config.mirror''
      in object.metadata.annotations)'
    name: not-the-image-of-a-static-pod
  - expression: EXPRESSION
    name: may-run-kafka-or-zookeeper
  matchPolicy: Equivalent
  name: pods.sluice.dev
  namespaceSelector:
    matchExpressions:
    - key: kubernetes.io/metadata.name
      operator: NotIn
      values:
      - kube-system
      - kube-public
      - kube-node-lease
      - sluice-system
  reinvocationPolicy: IfNeeded
  rules:
  - apiGroups:
    - ""
    apiVersions:
    - v1
    operations:
    - CREATE
    resources:
    - pods
    scope: Namespaced
  sideEffects: NoneOnDryRun
  timeoutSeconds: 2
