package aclsource

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/script"
)

// This file follows Kafka's AclCommand.

// maxACLs limits the ACLs of one pod. Each command multiplies its principals, hosts, resources and operations.
const maxACLs = 50_000

var (
	// connectionOptions take a value that does not affect which ACLs are written.
	connectionOptions = []string{"bootstrap-server", "bootstrap-controller", "command-config", "authorizer", "authorizer-properties", "zk-tls-config-file"}
	switches          = []string{"add", "remove", "cluster", "producer", "consumer", "idempotent", "force"}
	valuedOptions     = []string{
		"topic", "group", "transactional-id", "delegation-token", "user-principal",
		"resource-pattern-type", "operation", "allow-principal", "deny-principal", "allow-host", "deny-host",
	}
)

// command holds the values of a kafka-acls call by option name.
type command map[string][]string

func (c command) has(option string) bool { return c[option] != nil }

// onlyReads reports whether a call cannot change ACLs. The tool rejects a second action.
func onlyReads(words []script.Word) bool {
	return len(words) == 1 || slices.ContainsFunc(words, func(word script.Word) bool {
		return slices.Contains([]string{"--list", "-list", "--help", "--version"}, word.Text)
	})
}

// parseCommand reads the arguments of a call. On failure it also returns the word at fault.
func parseCommand(words []script.Word) (c command, at script.Word, err error) {
	c = command{}
	for i := 0; i < len(words); i++ {
		word := words[i]
		name, value, joined := strings.Cut(strings.TrimLeft(word.Text, "-"), "=")
		connects := slices.Contains(connectionOptions, name)
		switch {
		case !strings.HasPrefix(word.Text, "-"): // the tool ignores operands
			name, value, connects = "", word.Text, false
		case slices.Contains(switches, name):
		case !connects && !slices.Contains(valuedOptions, name):
			return nil, word, fmt.Errorf("kafka-acls has no option %s", word.Text)
		case !joined && i+1 == len(words):
			return nil, word, fmt.Errorf("%s has no value", word.Text)
		case !joined:
			i++
			word, value = words[i], words[i].Text
		}
		if !connects && !word.Known {
			return nil, word, fmt.Errorf("the value of %s is unknown", word.Text)
		}
		c[name] = append(c[name], strings.TrimSpace(value))
	}
	return c, at, nil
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
		return strings.ToLower(given[0])
	}
	return literal
}

var resourceOptions = map[access.Resource]string{
	access.Topic: "topic", access.Group: "group", access.TransactionalID: "transactional-id", access.DelegationToken: "delegation-token", access.User: "user-principal",
}

// patterns returns the resources that the command names. --cluster counts only with the literal pattern type.
func (c command) patterns() (all []access.Pattern) {
	for resource := range access.Resources() {
		if option, ok := resourceOptions[resource]; ok {
			for _, name := range c[option] {
				all = append(all, access.Pattern{Resource: resource, Name: name, Prefixed: c.patternType() == prefixed})
			}
		}
	}
	if c.has("idempotent") || c.has("cluster") && c.patternType() == literal {
		all = append(all, access.Pattern{Resource: access.Cluster, Name: access.ClusterName})
	}
	return all
}

// roleOperations holds the operations of the convenience options.
var roleOperations = map[string]map[access.Resource]access.Operations{
	"producer":   {access.Topic: access.Write | access.Describe | access.Create, access.TransactionalID: access.Write | access.Describe},
	"consumer":   {access.Topic: access.Read | access.Describe, access.Group: access.Read},
	"idempotent": {access.Cluster: access.IdempotentWrite},
}

func (c command) operations(resource access.Resource) (all access.Operations, err error) {
	if c.has("producer") || c.has("consumer") {
		for role, operations := range roleOperations {
			if c.has(role) {
				all |= operations[resource]
			}
		}
		return all, nil
	}
	if !c.has("operation") {
		return access.All, nil
	}
	for _, name := range c["operation"] {
		one, err := access.OperationNamed(name)
		if err != nil {
			return 0, err
		}
		// Brokers check Delete on the cluster, but the tool does not accept it.
		if one&(resource.Operations()|access.All) == 0 || resource == access.Cluster && one == access.Delete {
			return 0, fmt.Errorf("the operation %s does not apply to a %s", one, resource.Word())
		}
		all |= one
	}
	return all, nil
}

// entries returns one ACL without resource and operation for each principal and host.
func (c command) entries() (all []access.Binding) {
	for _, permission := range []string{"allow", "deny"} {
		hosts := c[permission+"-host"]
		if hosts == nil {
			hosts = []string{access.Anywhere}
		}
		for _, principal := range c[permission+"-principal"] {
			for _, host := range hosts {
				if len(all) <= maxACLs {
					all = append(all, access.Binding{Principal: principal, Host: host, Deny: permission == "deny"})
				}
			}
		}
	}
	return all
}

// bindings returns the ACLs that the command adds or removes. A removal without principals yields
// one ACL without a principal for each resource.
func (c command) bindings() (all []access.Binding, err error) {
	if err := c.validate(); err != nil {
		return nil, rejected(err)
	}
	patterns, entries := c.patterns(), c.entries()
	switch {
	case len(patterns) == 0:
		return nil, rejected(errors.New("it names no resource; --cluster counts only with the literal pattern type"))
	case len(patterns)*len(entries) > maxACLs:
		return nil, errTooMany
	}
	for _, pattern := range patterns {
		operations, err := c.operations(pattern.Resource)
		if err != nil {
			return nil, rejected(err)
		}
		if len(entries) == 0 && operations != 0 {
			all = append(all, access.Binding{Pattern: pattern})
		}
		for _, b := range entries {
			b.Pattern = pattern
			if err := errors.Join(b.Validate(), Unresolved(b)); err != nil {
				return nil, err
			}
			for b.Operation = range operations.Each() {
				all = append(all, b)
			}
		}
	}
	return all, nil
}

var errTooMany = fmt.Errorf("these commands change more than %d ACLs", maxACLs)

func rejected(why error) error { return fmt.Errorf("kafka-acls rejects this command: %w", why) }
