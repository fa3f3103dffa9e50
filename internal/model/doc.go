// Package model groups the descriptions of Kafka that all commands share. They build on package
// workload, which recognizes the processes in a pod, and never on rules or mutators.
//
//   - broker interprets the config of a broker or controller.
//   - topology decides where a name leads, and which nodes form one Kafka cluster.
//   - drift finds the pod fields that an operator compares and Istio or another webhook changes.
//   - clientconfig finds the bootstrap addresses and security settings of any application.
//   - strimzi derives the pods, Services and connections that Strimzi creates from its resources.
//   - operator derives the brokers and their config from any operator's resource, and knows how to
//     make it restart its pods.
package model
