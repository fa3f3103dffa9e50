// Package model groups the descriptions of Kafka that all commands share. They build on package
// workload, which recognizes the processes in a pod, and never on rules or mutators.
//
//   - topology decides where a name leads, and which nodes form one Kafka cluster.
//   - clientconfig finds the bootstrap addresses and security settings of any application.
//   - strimzi derives the pods, Services and connections that Strimzi creates from its resources.
//   - operator knows how to make each operator restart its pods.
package model
