// Package system holds one picture of Kafka on Kubernetes, loaded from an environment's files or from a
// live cluster. Commands only query it, so that they cannot disagree.
//
// Its parts are packages of this domain:
//
//   - pipeline reviews one object: it patches it, and evaluates the rules.
//   - graph connects the clients and servers.
//   - inventory has the Kafka clusters and their ACL sources.
package system
