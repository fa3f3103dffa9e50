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

// aclCommands returns the ACLs that a pod's kafka-acls commands add.
func aclCommands(ctx context.Context, in facts.Home, state surroundings.Surroundings) []facts.Instance {
	var all []*acl
	for _, command := range workload.Commands(in.Root, catalogue.ACLTools...) {
		options := script.ReadOptions(command.Words[1:])
		if options.First("--add") == nil || len(all) >= maxACLs {
			continue
		}
		namespace := namespaceOf(ctx, links.ReadKafkaTool(command.Words[1:]).Host, in.Name.Namespace, state)
		for _, one := range aclsOf(options, in) {
			one.clusterNamespace = namespace
			all = append(all, one)
		}
	}
	return finishACLs(ctx, all, state)
}

// namespaceOf returns the namespace of a host that a pod connects to, or "" if it is unknown. An
// unqualified name is in the pod's own namespace, even if its Service is not in the input.
func namespaceOf(ctx context.Context, host, own string, state surroundings.Surroundings) string {
	if service, known := mesh.ResolveHost(ctx, state, host, own); known == surroundings.Found {
		return service.Namespace
	}
	if host == "" || strings.ContainsAny(host, ".$`") {
		return ""
	}
	return own
}

// resourceOptions maps the kafka-acls resource options to their fact value and exact resource type.
var resourceOptions = []struct {
	option, resource string
	resourceKind     access.Resource
}{
	{"--topic", "topic", access.Topic}, {"--group", "group", access.Group}, {"--cluster", "cluster", access.Cluster},
	{"--transactional-id", "transactional-id", access.TransactionalID},
	{"--delegation-token", "other", access.DelegationToken}, {"--user-principal", "other", access.User},
}

// roles maps the convenience options to the operations that they grant per resource type.
var roles = map[string]map[string][]string{
	"--producer": {"topic": {"Write", "Describe", "Create"}, "transactional-id": {"Write", "Describe"}},
	"--consumer": {"topic": {"Read", "Describe"}, "group": {"Read"}},
}

// aclsOf expands a kafka-acls command into one ACL per operation, resource, principal and host.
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
		if named.resource == "cluster" && template.pattern == "prefixed" {
			continue // the tool takes --cluster only with the literal pattern type
		}
		for _, resource := range o.All(named.option) {
			for _, operation := range operationsOn(o, named.resource) {
				one := template
				one.resource, one.name, one.operation = named.resource, resource.Text, operationNamed(operation.Text)
				one.resourceKind = named.resourceKind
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

// operationsOn returns the operations that a command grants on a resource type: those of --producer
// or --consumer, else those in --operation, else All.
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

// optionPlace returns the place of an option, or otherwise if it is nil.
func optionPlace(o *script.Option, otherwise facts.Place) facts.Place {
	if o == nil {
		return otherwise
	}
	return facts.PlaceOf(o.Place)
}
