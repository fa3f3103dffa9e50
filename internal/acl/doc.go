// Package acl groups the code that finds out which ACLs should exist, and writes them to Kafka. Package
// access has Kafka's ACL semantics.
//
// ACLs come from three places:
//
//   - kafkaroles translates Roles and RoleBindings.
//   - aclsource reads scripts in pods and the resources of other ACL tools.
//   - learn derives them from an authorizer's log.
//
// aclsync plans and applies the changes, both for sluice acl apply and for the controller in rbacsync,
// which publishes its state through rbacstatus, and that of each namespace through teamstatus.
// rolesconfig is that controller's config, which the CLI and the rules read too.
// restapi compiles Roles into the AuthorizationPolicy of Kafka Connect or a schema registry, and
// restserver finds those servers and decides what protects them. components derives their own ACLs.
// flow lays out who writes and reads each topic.
//
// counters reads the brokers' request counters from Prometheus, and aclusage decides from them whether a
// permission is in use.
package acl
