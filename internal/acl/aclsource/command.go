package aclsource

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/script"
)

// This file follows Kafka's AclCommand.

// maxACLs limits the ACLs of one pod. Each command multiplies its principals, hosts, resources and operations.
const maxACLs = 50_000

// maxOperations bounds the repetitions of --operation. Kafka has fewer than 20 operations.
const maxOperations = 100

var (
	// connectionOptions take a value that does not affect which ACLs are written.
	connectionOptions = []string{"bootstrap-server", "bootstrap-controller", "command-config", "authorizer", "authorizer-properties", "zk-tls-config-file"}
	switches          = []string{"add", "remove", "cluster", "producer", "consumer", "idempotent", "force"}
	valuedOptions     = []string{
		"topic", "group", "transactional-id", "delegation-token", "user-principal",
		"resource-pattern-type", "operation", "allow-principal", "deny-principal", "allow-host", "deny-host",
	}
)

// command holds the values of a kafka-acls call by option name. That of a switch is the option itself.
type command map[string][]script.Word

func (c command) has(option string) bool { return c[option] != nil }

// onlyReads reports whether a call cannot change ACLs. The tool rejects a second action.
func onlyReads(words []script.Word) bool {
	return len(words) == 1 || slices.ContainsFunc(words, func(word script.Word) bool {
		return slices.Contains([]string{"--list", "-list", "--help", "--version"}, word.Text)
	})
}

// parseCommand reads the arguments of a call. It also returns the first word that the tool rejects or
// whose value is unknown, and why. Such a value stays as it is written.
func parseCommand(words []script.Word) (c command, at script.Word, err error) {
	c = command{}
	fail := func(word script.Word, format string) {
		if err == nil {
			at, err = word, fmt.Errorf(format, word.Text)
		}
	}
	for i := 0; i < len(words); i++ {
		word := words[i]
		name, value, joined := strings.Cut(strings.TrimLeft(word.Text, "-"), "=")
		connects := slices.Contains(connectionOptions, name)
		switch {
		case !strings.HasPrefix(word.Text, "-"): // the tool ignores operands
			name, value, connects = "", word.Text, false
		case slices.Contains(switches, name):
		case !connects && !slices.Contains(valuedOptions, name):
			fail(word, "kafka-acls has no option %s")
		case !joined && i+1 == len(words):
			fail(word, "%s has no value")
			continue
		case !joined:
			i++
			word, value = words[i], words[i].Text
		}
		if !connects && !word.Known {
			fail(word, "the value of %s is unknown")
		}
		word.Text = strings.TrimSpace(value)
		c[name] = append(c[name], word)
	}
	return c, at, err
}

// validate returns an error if the tool rejects the combination of options.
func (c command) validate() error {
	role := c.has("producer") || c.has("consumer")
	switch {
	case c.has("add") == c.has("remove"):
		return errors.New("it needs exactly one of --add, --remove and --list")
	case role && (c.has("operation") || c.has("deny-principal") || c.has("deny-host")):
		return errors.New("--producer and --consumer exclude --operation, --deny-principal and --deny-host")
	case role && !c.has("topic"), c.has("consumer") && !c.has("group"):
		return errors.New("--producer needs --topic, and --consumer needs --topic and --group")
	case c.has("consumer") && !c.has("producer") && (c.has("cluster") || c.has("transactional-id")):
		return errors.New("--consumer excludes --cluster and --transactional-id")
	case c.has("idempotent") && !c.has("producer"):
		return errors.New("--idempotent needs --producer")
	case len(c["resource-pattern-type"]) > 1:
		return errors.New("--resource-pattern-type is repeated")
	case c.has("add") && !c.has("allow-principal") && !c.has("deny-principal"):
		return errors.New("--add needs --allow-principal or --deny-principal")
	case len(c["operation"]) > maxOperations:
		return fmt.Errorf("--operation is given more than %d times", maxOperations)
	case c.patternType() != literal && c.patternType() != prefixed && (c.has("add") || c.patternType() != anyType && c.patternType() != matching):
		return fmt.Errorf("the pattern type %s is not valid here", c.patternType())
	default:
		return nil
	}
}

// The values of --resource-pattern-type.
const (
	literal  = "literal"
	prefixed = "prefixed"
	anyType  = "any"
	matching = "match"
)

func (c command) patternType() string {
	if given := c["resource-pattern-type"]; given != nil {
		return strings.ToLower(given[0].Text)
	}
	return literal
}

var resourceOptions = map[access.Resource]string{
	access.Topic: "topic", access.Group: "group", access.TransactionalID: "transactional-id", access.DelegationToken: "delegation-token", access.User: "user-principal",
}

// resources returns the resources that the command names. --cluster counts only with the literal pattern type.
func (c command) resources() (all []Entry) {
	template := Entry{Pattern: c.patternType()}
	if given := c["resource-pattern-type"]; given != nil {
		template.At.Pattern = given[0].Place
	}
	for resource := range access.Resources() {
		for _, name := range c[cmp.Or(resourceOptions[resource], "-")] {
			one := template
			one.Resource, one.Name, one.At.Name = resource, name.Text, name.Place
			all = append(all, one)
		}
	}
	named := c["idempotent"]
	if c.has("cluster") && c.patternType() == literal {
		named = c["cluster"]
	}
	if named != nil {
		all = append(all, Entry{Resource: access.Cluster, Name: access.ClusterName, Pattern: literal, At: Places{Name: named[0].Place}})
	}
	return all
}

// roleOperations holds the operations of the convenience options.
var roleOperations = map[string]map[access.Resource]access.Operations{
	"producer":   {access.Topic: access.Write | access.Describe | access.Create, access.TransactionalID: access.Write | access.Describe},
	"consumer":   {access.Topic: access.Read | access.Describe, access.Group: access.Read},
	"idempotent": {access.Cluster: access.IdempotentWrite},
}

// operations returns those that the command grants on a resource, each with the word that asks for it.
func (c command) operations(on *Entry) (all []script.Word) {
	if !c.has("producer") && !c.has("consumer") {
		if c.has("operation") {
			return c["operation"]
		}
		return []script.Word{{Text: access.All.String(), Place: on.At.Name}}
	}
	var granted access.Operations
	for _, role := range []string{"producer", "consumer", "idempotent"} {
		if !c.has(role) {
			continue
		}
		for operation := range (roleOperations[role][on.Resource] &^ granted).Each() {
			all = append(all, script.Word{Text: operation.String(), Place: c[role][0].Place})
		}
		granted |= roleOperations[role][on.Resource]
	}
	return all
}

// holders returns an entry without resource and operation for each principal and host.
func (c command) holders() (all []Entry) {
	for _, permission := range []string{"allow", "deny"} {
		for _, principal := range c[permission+"-principal"] {
			hosts := c[permission+"-host"]
			if hosts == nil {
				hosts = []script.Word{{Text: access.Anywhere, Place: principal.Place}}
			}
			for _, host := range hosts[:min(len(hosts), maxACLs+1-len(all))] {
				all = append(all, Entry{
					Principal: principal.Text, Host: host.Text, Deny: permission == "deny",
					At: Places{Principal: principal.Place, Host: host.Place},
				})
			}
		}
	}
	return all
}

// entries yields what the command writes for each holder, resource and operation, whether or not the
// tool accepts it.
func (c command) entries(holders []Entry) iter.Seq[Entry] {
	return func(yield func(Entry) bool) {
		resources := c.resources()
		for h := range holders {
			for r := range resources {
				holder, one := &holders[h], resources[r]
				one.Principal, one.Host, one.Deny = holder.Principal, holder.Host, holder.Deny
				one.At.Principal, one.At.Host = holder.At.Principal, holder.At.Host
				for _, operation := range c.operations(&resources[r]) {
					if one.Operation, one.At.Operation = operation.Text, operation.Place; !yield(one) {
						return
					}
				}
			}
		}
	}
}

// bindings returns the ACLs that the command adds or removes. A removal without principals yields
// ACLs without a principal or operation.
func (c command) bindings() (all []access.Binding, err error) {
	if err := c.validate(); err != nil {
		return nil, rejected(err)
	}
	resources, holders := c.resources(), c.holders()
	switch {
	case len(resources) == 0:
		return nil, rejected(errors.New("it names no resource; --cluster counts only with the literal pattern type"))
	case len(resources)*len(holders) > maxACLs:
		return nil, errTooMany
	}
	anyone := len(holders) == 0
	if anyone {
		holders = []Entry{{}}
	}
	seen := map[access.Binding]bool{}
	for entry := range c.entries(holders) {
		operation, err := access.OperationNamed(entry.Operation)
		// Brokers check Delete on the cluster, but the tool does not accept it.
		if err == nil && (operation&(entry.Resource.Operations()|access.All) == 0 || entry.Resource == access.Cluster && operation == access.Delete) {
			err = fmt.Errorf("the operation %s does not apply to a %s", operation, entry.Resource.Word())
		}
		if err != nil {
			return nil, rejected(err)
		}
		b := access.Binding{Pattern: access.Pattern{Resource: entry.Resource, Name: entry.Name, Prefixed: entry.Pattern == prefixed}}
		if !anyone {
			b.Principal, b.Host, b.Deny = entry.Principal, entry.Host, entry.Deny
			if err := errors.Join(b.Validate(), Unresolved(b)); err != nil {
				return nil, err
			}
			b.Operation = operation
		}
		if !seen[b] {
			seen[b] = true
			all = append(all, b)
		}
	}
	return all, nil
}

var errTooMany = fmt.Errorf("these commands change more than %d ACLs", maxACLs)

func rejected(why error) error { return fmt.Errorf("kafka-acls rejects this command: %w", why) }
