apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: sluice
webhooks:
- admissionReviewVersions:
  - v1
  clientConfig:
    caBundle: YXV0aG9yaXR5
    service:
      name: sluice
      namespace: sluice-system
      path: /validate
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
- admissionReviewVersions:
  - v1
  clientConfig:
    caBundle: YXV0aG9yaXR5
    service:
      name: sluice
      namespace: sluice-system
      path: /validate
  failurePolicy: Ignore
  matchConditions:
  - expression: '[object.template].exists(object, EXPRESSION)'
    name: may-run-kafka-or-zookeeper
  matchPolicy: Equivalent
  name: podtemplates.sluice.dev
  namespaceSelector:
    matchExpressions:
    - key: kubernetes.io/metadata.name
      operator: NotIn
      values:
      - kube-system
      - kube-public
      - kube-node-lease
      - sluice-system
  rules:
  - apiGroups:
    - ""
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - podtemplates
    scope: Namespaced
  sideEffects: NoneOnDryRun
  timeoutSeconds: 2
- admissionReviewVersions:
  - v1
  clientConfig:
    caBundle: YXV0aG9yaXR5
    service:
      name: sluice
      namespace: sluice-system
      path: /validate
  failurePolicy: Ignore
  matchConditions:
  - expression: '[object.spec.template].exists(object, EXPRESSION)'
    name: may-run-kafka-or-zookeeper
  matchPolicy: Equivalent
  name: replicationcontrollers.sluice.dev
  namespaceSelector:
    matchExpressions:
    - key: kubernetes.io/metadata.name
      operator: NotIn
      values:
      - kube-system
      - kube-public
      - kube-node-lease
      - sluice-system
  rules:
  - apiGroups:
    - ""
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - replicationcontrollers
    scope: Namespaced
  sideEffects: NoneOnDryRun
  timeoutSeconds: 2
- admissionReviewVersions:
  - v1
  clientConfig:
    caBundle: YXV0aG9yaXR5
    service:
      name: sluice
      namespace: sluice-system
      path: /validate
  failurePolicy: Ignore
  matchConditions:
  - expression: '[object.spec.template].exists(object, EXPRESSION)'
    name: may-run-kafka-or-zookeeper
  matchPolicy: Equivalent
  name: daemonsets.sluice.dev
  namespaceSelector:
    matchExpressions:
    - key: kubernetes.io/metadata.name
      operator: NotIn
      values:
      - kube-system
      - kube-public
      - kube-node-lease
      - sluice-system
  rules:
  - apiGroups:
    - apps
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - daemonsets
    scope: Namespaced
  sideEffects: NoneOnDryRun
  timeoutSeconds: 2
- admissionReviewVersions:
  - v1
  clientConfig:
    caBundle: YXV0aG9yaXR5
    service:
      name: sluice
      namespace: sluice-system
      path: /validate
  failurePolicy: Ignore
  matchConditions:
  - expression: '[object.spec.template].exists(object, EXPRESSION)'
    name: may-run-kafka-or-zookeeper
  matchPolicy: Equivalent
  name: deployments.sluice.dev
  namespaceSelector:
    matchExpressions:
    - key: kubernetes.io/metadata.name
      operator: NotIn
      values:
      - kube-system
      - kube-public
      - kube-node-lease
      - sluice-system
  rules:
  - apiGroups:
    - apps
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - deployments
    scope: Namespaced
  sideEffects: NoneOnDryRun
  timeoutSeconds: 2
- admissionReviewVersions:
  - v1
  clientConfig:
    caBundle: YXV0aG9yaXR5
    service:
      name: sluice
      namespace: sluice-system
      path: /validate
  failurePolicy: Ignore
  matchConditions:
  - expression: '[object.spec.template].exists(object, EXPRESSION)'
    name: may-run-kafka-or-zookeeper
  matchPolicy: Equivalent
  name: replicasets.sluice.dev
  namespaceSelector:
    matchExpressions:
    - key: kubernetes.io/metadata.name
      operator: NotIn
      values:
      - kube-system
      - kube-public
      - kube-node-lease
      - sluice-system
  rules:
  - apiGroups:
    - apps
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - replicasets
    scope: Namespaced
  sideEffects: NoneOnDryRun
  timeoutSeconds: 2
- admissionReviewVersions:
  - v1
  clientConfig:
    caBundle: YXV0aG9yaXR5
    service:
      name: sluice
      namespace: sluice-system
      path: /validate
  failurePolicy: Ignore
  matchConditions:
  - expression: '[object.spec.template].exists(object, EXPRESSION)'
    name: may-run-kafka-or-zookeeper
  matchPolicy: Equivalent
  name: statefulsets.sluice.dev
  namespaceSelector:
    matchExpressions:
    - key: kubernetes.io/metadata.name
      operator: NotIn
      values:
      - kube-system
      - kube-public
      - kube-node-lease
      - sluice-system
  rules:
  - apiGroups:
    - apps
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - statefulsets
    scope: Namespaced
  sideEffects: NoneOnDryRun
  timeoutSeconds: 2
- admissionReviewVersions:
  - v1
  clientConfig:
    caBundle: YXV0aG9yaXR5
    service:
      name: sluice
      namespace: sluice-system
      path: /validate
  failurePolicy: Ignore
  matchConditions:
  - expression: '[object.spec.jobTemplate.spec.template].exists(object, EXPRESSION)'
    name: may-run-kafka-or-zookeeper
  matchPolicy: Equivalent
  name: cronjobs.sluice.dev
  namespaceSelector:
    matchExpressions:
    - key: kubernetes.io/metadata.name
      operator: NotIn
      values:
      - kube-system
      - kube-public
      - kube-node-lease
      - sluice-system
  rules:
  - apiGroups:
    - batch
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - cronjobs
    scope: Namespaced
  sideEffects: NoneOnDryRun
  timeoutSeconds: 2
- admissionReviewVersions:
  - v1
  clientConfig:
    caBundle: YXV0aG9yaXR5
    service:
      name: sluice
      namespace: sluice-system
      path: /validate
  failurePolicy: Ignore
  matchConditions:
  - expression: '[object.spec.template].exists(object, EXPRESSION)'
    name: may-run-kafka-or-zookeeper
  matchPolicy: Equivalent
  name: jobs.sluice.dev
  namespaceSelector:
    matchExpressions:
    - key: kubernetes.io/metadata.name
      operator: NotIn
      values:
      - kube-system
      - kube-public
      - kube-node-lease
      - sluice-system
  rules:
  - apiGroups:
    - batch
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - jobs
    scope: Namespaced
  sideEffects: NoneOnDryRun
  timeoutSeconds: 2
- admissionReviewVersions:
  - v1
  clientConfig:
    caBundle: YXV0aG9yaXR5
    service:
      name: sluice
      namespace: sluice-system
      path: /settings
  failurePolicy: Ignore
  matchConditions:
  - expression: object.metadata.name == 'sluice'
    name: holds-the-settings
  matchPolicy: Equivalent
  name: settings.sluice.dev
  namespaceSelector:
    matchExpressions:
    - key: kubernetes.io/metadata.name
      operator: In
      values:
      - sluice-system
  rules:
  - apiGroups:
    - ""
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - configmaps
    scope: Namespaced
  sideEffects: None
  timeoutSeconds: 2
