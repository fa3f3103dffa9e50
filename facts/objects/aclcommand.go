package objects

import (
	"context"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// aclCommands are the ACLs that the commands of a pod add.
func aclCommands(ctx context.Context, in facts.Home, around surroundings.Surroundings) []facts.Instance {
	var all []*acl
	for _, command := range workload.Commands(in.Root, catalogue.ACLTools...) {
		options := script.ReadOptions(command.Words[1:])
		if options.First("--add") == nil || len(all) >= maxACLs {
			continue
		}
		namespace := namespaceOf(ctx, links.ReadKafkaTool(command.Words[1:]).Host, in.Name.Namespace, around)
		for _, one := range aclsOf(options, in) {
			one.clusterNamespace = namespace
			all = append(all, one)
		}
	}
	return finishACLs(ctx, all, around)
}

// namespaceOf is where a host is that a pod dials; empty when nobody can tell. A name alone
// is one of the pod's own namespace, whether a document describes its Service or not.
func namespaceOf(ctx context.Context, host, own string, around surroundings.Surroundings) string {
	if service, known := mesh.ResolveHost(ctx, around, host, own); known == surroundings.Found {
		return service.Namespace
	}
	if host == "" || strings.ContainsAny(host, ".$`") {
		return ""
	}
	return own
}

// resourceOptions are the options that name resources, and their types: as the fact has them, and
// exactly.
var resourceOptions = []struct {
	option, resource string
	exactly          access.Resource
}{
	{"--topic", "topic", access.Topic}, {"--group", "group", access.Group}, {"--cluster", "cluster", access.Cluster},
	{"--transactional-id", "transactional-id", access.TransactionalID},
	{"--delegation-token", "other", access.DelegationToken}, {"--user-principal", "other", access.User},
}

// roles are the options that stand for several operations on resources.
var roles = map[string]map[string][]string{
	"--producer": {"topic": {"Write", "Describe", "Create"}, "transactional-id": {"Write", "Describe"}},
	"--consumer": {"topic": {"Read", "Describe"}, "group": {"Read"}},
}

// aclsOf are what a command adds: each operation on each resource, for each principal
// and host.
func aclsOf(o script.Options, in facts.Home) (all []*acl) {
	for _, permission := range []string{"allow", "deny"} {
		hosts := o.All("--" + permission + "-host")
		if hosts == nil {
			hosts = script.Options{{}}
		}
		for _, principal := range o.All("--" + permission + "-principal") {
			for _, host := range hosts {
				all = append(all, aclsFor(o, in, permission, &principal, &host)...)
			}
		}
		if len(all) > maxACLs {
			break
		}
	}
	return all
}

func aclsFor(o script.Options, in facts.Home, permission string, principal, host *script.Option) (all []*acl) {
	whole := facts.PlaceOf(principal.Place)
	pattern := o.First("--resource-pattern-type")
	template := acl{
		Home: in, origin: "command", permission: permission, principal: principal.Text, host: "*", pattern: patternNamed(pattern.Or("")),
		entry: whole, atPrincipal: whole, atPattern: optionPlace(pattern, whole), atHost: whole,
	}
	if host.Name != "" {
		template.host, template.atHost = host.Text, facts.PlaceOf(host.Place)
	}
	for _, named := range resourceOptions {
		for _, resource := range o.All(named.option) {
			for _, operation := range operationsOn(o, named.resource) {
				one := template
				one.resource, one.name, one.operation = named.resource, resource.Text, operationNamed(operation.Text)
				one.exactly = named.exactly
				if named.resource == "cluster" {
					one.name, one.pattern = "kafka-cluster", "literal"
				}
				one.atResource, one.atName = facts.PlaceOf(resource.Place), facts.PlaceOf(resource.Place)
				if one.atOperation = facts.PlaceOf(operation.Place); operation.Node == nil {
					one.atOperation = one.atName
				}
				all = append(all, &one)
			}
		}
	}
	if o.First("--producer") != nil && o.First("--idempotent") != nil {
		one := template
		one.resource, one.name, one.pattern, one.operation = "cluster", "kafka-cluster", "literal", "IdempotentWrite"
		one.atResource, one.atName, one.atOperation = whole, whole, whole
		all = append(all, &one)
	}
	return all
}

// operationsOn are the operations on a type of resource: those of a role, or those that
// are given, and all when none is.
func operationsOn(o script.Options, resource string) (found script.Options) {
	role := false
	for _, name := range []string{"--producer", "--consumer"} {
		given := o.First(name)
		if given == nil {
			continue
		}
		role = true
		for _, operation := range roles[name][resource] {
			found = append(found, script.Option{Name: name, Word: script.Word{Text: operation, Place: given.Place}})
		}
	}
	if role {
		return found
	}
	if found = o.All("--operation"); found == nil {
		return script.Options{{Name: "--operation", Word: script.Word{Text: "All"}}}
	}
	return slices.Clone(found)
}

// optionPlace is where an option is written, or what stands for it.
func optionPlace(o *script.Option, otherwise facts.Place) facts.Place {
	if o == nil {
		return otherwise
	}
	return facts.PlaceOf(o.Place)
}
