shared:
  whyDrift: Koperator replaces a pod unless it still has every field that Koperator set.
reasons:
  - code: audit/pods-replaced
    outcome: problem
    title: An operator keeps replacing a pod
    why: >-
      {{whyDrift}} If a webhook changes such a field, each new pod differs again. Koperator also replaces a pod whose
      server exits. No restart count shows this, so the audit compares each pod with Koperator's record of it. For
      Strimzi too, it reports a node that was scheduled five times in 30 minutes, most recently in the last ten.
    do: >-
      If the message names a field, stop the webhook that changes it, or give the field its final value in the resource.
      sluice inject does that for Istio's probes and Prometheus annotations. Otherwise read the logs of the pod and of
      the operator. Several intended restarts in a row need no action.
  - code: sluice/istio-patch-requested
    outcome: skip
    title: The resource asks Istio to overwrite a field that its operator compares
    why: >-
      {{whyDrift}} An annotation in the resource explicitly enables a patch of Istio's that changes one, and Sluice does
      not override it.
    do: Set the annotation to "false", or remove it and run sluice inject again.
  - code: sluice/probes-kept
    outcome: change
    title: Istio no longer rewrites the probes of an operator's pods
    why: >-
      {{whyDrift}} It gives KRaft controllers a tcpSocket probe, which Istio rewrites to httpGet, so the cluster never
      settles. sidecar.istio.io/rewriteAppHTTPProbers: "false" prevents that.
    do: >-
      Apply the resource, which restarts these nodes once. The sidecar now answers the probe, so a node is Ready before
      Kafka has started: drain one Kubernetes node at a time, and wait for the ISR. Give your own containers in these
      pods exec probes.
  - code: sluice/scrape-annotations-kept
    outcome: change
    title: Istio no longer rewrites the Prometheus annotations of an operator's pods
    why: >-
      {{whyDrift}} Istio changes prometheus.io/port and prometheus.io/path to those of its merged metrics, so the
      cluster never settles. prometheus.istio.io/merge-metrics: "false" prevents that.
    do: >-
      Apply the resource, which restarts these nodes once. If the port requires mTLS, give Prometheus a mesh
      certificate, or set the port to PERMISSIVE in a PeerAuthentication. Scrape the sidecar's own metrics separately,
      on port 15090.
