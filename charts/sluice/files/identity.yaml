# Denies changing the sluice.dev/identity-PORT labels of a running pod. Without them its sidecar stops sending the PROXY header, and the
# broker rejects all clients.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: sluice-identity-labels
  labels:
    app.kubernetes.io/managed-by: sluice
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: ["v1"]
        operations: [UPDATE]
        resources: [pods]
  matchConditions:
    - name: has-an-identity-label
      expression: >-
        has(oldObject.metadata.labels) &&
        oldObject.metadata.labels.exists(name, name.startsWith('sluice.dev/identity-'))
    - name: is-not-being-deleted
      expression: "!has(oldObject.metadata.deletionTimestamp)"
  validations:
    - expression: >-
        oldObject.metadata.labels.all(name, !name.startsWith('sluice.dev/identity-') ||
        has(object.metadata.labels) && name in object.metadata.labels &&
        object.metadata.labels[name] == oldObject.metadata.labels[name])
      message: >-
        The labels sluice.dev/identity-PORT cannot be changed on a running pod. They make its sidecar pass client identities to the
        broker, which rejects all clients without them. Change the pod template instead, and let the pod be replaced.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: sluice-identity-labels
  labels:
    app.kubernetes.io/managed-by: sluice
spec:
  policyName: sluice-identity-labels
  validationActions: [Deny]
---
# Denies editing an identity EnvoyFilter, and deleting one that is not annotated as unused. A change to a filter takes effect immediately
# on the listeners of running pods.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: sluice-identity-filters
  labels:
    app.kubernetes.io/managed-by: sluice
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [networking.istio.io]
        apiVersions: ["*"]
        operations: [UPDATE, DELETE]
        resources: [envoyfilters]
  matchConditions:
    - name: is-an-identity-filter
      expression: oldObject.metadata.name.startsWith('sluice-identity-')
  variables:
    # This is a variable because match conditions cannot access namespaceObject.
    - name: namespaceGoes
      expression: namespaceObject != null && has(namespaceObject.metadata.deletionTimestamp)
    - name: unused
      expression: >-
        has(oldObject.metadata.annotations) && 'sluice.dev/unused' in oldObject.metadata.annotations &&
        oldObject.metadata.annotations['sluice.dev/unused'] == 'true'
  validations:
    - expression: request.operation != 'DELETE' || variables.namespaceGoes || variables.unused
      message: >-
        Deleting this EnvoyFilter makes brokers with its label reject all clients. If no broker uses it, annotate it first:
        kubectl annotate envoyfilter NAME sluice.dev/unused=true
    - expression: request.operation != 'UPDATE' || object.spec == oldObject.spec
      message: >-
        This EnvoyFilter cannot be edited, because the change would immediately affect running brokers. Create a separate filter for another port.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: sluice-identity-filters
  labels:
    app.kubernetes.io/managed-by: sluice
spec:
  policyName: sluice-identity-filters
  validationActions: [Deny]
---
# Denies deleting the header Secret. Sidecars keep the value they started with, and a broker with a different value rejects all clients.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: sluice-identity-secrets
  labels:
    app.kubernetes.io/managed-by: sluice
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: ["v1"]
        operations: [DELETE]
        resources: [secrets]
  matchConditions:
    - name: is-the-identity-secret
      expression: oldObject.metadata.name == 'sluice-identity'
  variables:
    - name: namespaceGoes
      expression: namespaceObject != null && has(namespaceObject.metadata.deletionTimestamp)
  validations:
    - expression: >-
        variables.namespaceGoes || has(oldObject.metadata.annotations) && 'sluice.dev/unused' in oldObject.metadata.annotations &&
        oldObject.metadata.annotations['sluice.dev/unused'] == 'true'
      message: >-
        Brokers in this namespace use this Secret to authenticate their sidecars. With a new one, they reject all clients until they are
        restarted. If no broker uses it, annotate it first: kubectl annotate secret sluice-identity sluice.dev/unused=true
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: sluice-identity-secrets
  labels:
    app.kubernetes.io/managed-by: sluice
spec:
  policyName: sluice-identity-secrets
  validationActions: [Deny]
