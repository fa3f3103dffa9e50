// Package system holds one picture of Kafka on Kubernetes, loaded from an environment's files or from a
// live cluster. Commands only query it, so that they cannot disagree.
//
// A change is a value. Derive applies it without loading anything again, and Compare says what it does:
//
//	after := before.Derive(ctx, system.Change{Apply: policies})
//	changed, err := system.Compare(before, after).Connections(ctx)
//
// The parts are packages of this domain:
//
//   - pipeline reviews one object: it patches it, and evaluates the rules.
//   - graph connects the clients and servers.
//   - inventory has the Kafka clusters and their ACL sources.
//   - aclquery answers can-i, who-can and the other questions about them.
//   - watched keeps the source of a live cluster current, for the reviewer.
//   - memo lets a derived system reuse what a change cannot affect.
package system
