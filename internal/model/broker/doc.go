// Package broker interprets the config of a Kafka broker or KRaft controller: its listeners and how they
// authenticate, its authorizer and super users, its quorum, and whether Kafka would start with it.
//
// Of reads the config of a process in a pod. Package operator builds the same Config from a custom
// resource, so a caller does not depend on where it is written:
//
//	for _, listener := range broker.Of(process).Listeners() {
//		if listener.Auth == broker.AuthNone {
//			// its clients are User:ANONYMOUS
//		}
//	}
//
// A config is often only partly readable, for example if it comes from a Secret. Each answer therefore
// says whether it is known.
package broker
