// Sluice makes Kafka and ZooKeeper pods work in an Istio mesh: as a CLI for manifests and
// clusters, and as an admission webhook.
//
// This is a tour of the packages, in the order in which a manifest passes through them.
// docs/architecture.md has the design decisions, and where each kind of change goes.
//
// # Reading
//
//   - document parses YAML and JSON into a tree that knows its source positions, and edits it.
//   - surroundings has the cluster state around an object, and settings Sluice's own configuration.
//   - internal/files opens and renders files, and internal/repository finds what a directory deploys.
//   - internal/strs formats lists and untrusted text for messages.
//   - internal/kube reads from the Kubernetes API, and internal/kafka from brokers.
//
// # Recognizing
//
//   - workload finds the Kafka and ZooKeeper processes in a pod. catalogue describes the
//     distributions, and script interprets a container's command.
//   - operators predicts the pods of an operator's resource.
//   - internal/model interprets broker and client config, operators and host names.
//
// # Connections, identity and access
//
//   - mesh models Istio. links traces one connection through it, with internal/network.
//   - identity and internal/meshid pass a client's service account to the broker. The broker's half
//     is the Java plugin in principal.
//   - access evaluates Kafka ACLs. internal/acl finds the ones that should exist, and has the Roles
//     controller.
//
// # Reviewing
//
//   - mutators patch pods, and companions generates the objects that they need.
//   - facts and internal/rules describe an object to the Rego rules in policies.
//   - verdict is the result. waivers, internal/findings and report suppress, match and print it.
//   - internal/system runs these steps, and loads all objects into the one value that commands query.
//     It also says what a change would break. Package pipeline is its released API.
//
// # Entry points
//
//   - cli has the commands, with internal/cli. diagnosis matches logs for sluice diagnose.
//   - internal/webhook answers admission reviews of pods and of other changes, with certs, and charts installs it.
//   - internal/audit inspects a running cluster. Packages webhook and audit are their released APIs.
//   - internal/ops installs, restarts and reaches brokers.
//   - wait runs in Kafka's pods, for init ordering.
//   - internal/demo has the two demos.
//
// The packages outside internal are released, so their import paths stay. New code goes in a domain of
// internal, whose doc.go lists its packages.
package main
