package kafkaroles

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
)

// Rule is a Role rule in access.RoleGroup. At is its node in a manifest.
type Rule struct {
	access.RoleRule
	At *document.Node
	// misplaced is true for Kafka rules that are not in the list under rules.
	misplaced bool
	// mistyped is an API group that only resembles Sluice's, so that the rule matches nothing.
	mistyped string
}

// Meaning is what a rule grants to a subject.
type Meaning struct {
	// ACLs have no principal. They include the permissions on subjects and connectors.
	ACLs      []access.Binding
	Delegated []Delegation
	// Invalid lists the parts of the rule that grant nothing. The other parts still count, so that a
	// typo in one word does not revoke the rest.
	Invalid []error
	// Impossible is set if an ACL is for a name that no topic can have, and is no partition grant.
	Impossible error
}

// Limits on one rule. Kafka rejects a whole request for one oversized string, which would let one
// namespace block the changes of all others.
const (
	maxName     = 1024
	maxRuleACLs = 20_000
)

var topicName = regexp.MustCompile(`^(\*|[a-zA-Z0-9._-]+)$`)

// maxErrors is the number of errors that are kept for one rule or binding.
const maxErrors = 8

// NewRule returns a rule with these API groups. ok is false unless it is, or is meant to be, for Kafka. A
// wildcard is not, or every cluster administrator would be a Kafka administrator.
func NewRule(apiGroups []string, words access.RoleRule) (rule Rule, ok bool) {
	if slices.Contains(apiGroups, access.RoleGroup) {
		return Rule{RoleRule: words}, true
	}
	if at := slices.IndexFunc(apiGroups, resemblesGroup); at >= 0 {
		return Rule{mistyped: apiGroups[at]}, true
	}
	return rule, false
}

// Read returns the meaning of the rule.
func (r *Rule) Read() (m Meaning) {
	if r.misplaced {
		return Meaning{Invalid: []error{errors.New("the rules must be a list under the field rules")}}
	}
	if r.mistyped != "" {
		return Meaning{Invalid: []error{fmt.Errorf("API group %q grants nothing; write %s, without a version", r.mistyped, access.RoleGroup)}}
	}
	if err := malformed(r.At, nil, []string{"apiGroups", "resources", "resourceNames", "verbs", "nonResourceURLs"}, nil); err != nil {
		return Meaning{Invalid: []error{err}}
	}
	valid := access.RoleRule{
		Resources: m.keep(r.Resources, func(word string) error { return check(access.RoleRule{Resources: []string{word}}) }),
		Verbs: m.keep(slices.DeleteFunc(slices.Clone(r.Verbs), isGrant), func(word string) error {
			if check(access.RoleRule{Verbs: []string{word}}) != nil {
				return fmt.Errorf("unknown Kafka operation %.64q; use read, write, describe, create, delete or another of Kafka's operations", word)
			}
			return nil
		}),
		Names: m.keep(r.Names, checkName),
	}
	switch {
	case len(r.Names) > 0 && len(valid.Names) == 0: // no names would mean all
		return m
	case len(r.Resources) == 0 || len(r.Verbs) == 0:
		m.Invalid = append(m.Invalid, errors.New("the rule needs both resources and verbs"))
		return m
	case len(valid.Resources)*len(valid.Names)*max(len(valid.Verbs), 1) > maxRuleACLs:
		m.Invalid = append(m.Invalid, fmt.Errorf("the rule stands for more than %d ACLs; use a prefix such as shop.*", maxRuleACLs))
		return m
	}
	var err error
	if m.ACLs, err = expand(valid); err != nil {
		m.Invalid = append(m.Invalid, err)
	}
	m.ACLs = slices.DeleteFunc(m.ACLs, isInapplicable)
	m.Impossible = impossible(m.ACLs, valid)
	m.ACLs = slices.DeleteFunc(m.ACLs, hasImpossibleRESTName)
	if verbs := slices.DeleteFunc(slices.Clone(r.Verbs), func(verb string) bool { return !isGrant(verb) }); len(verbs) > 0 {
		m.delegate(valid, verbs)
	}
	m.checkVerbs(valid)
	return m
}

// ErrInapplicableVerb is part of the error for a verb that applies to no resource of its rule. Unlike
// a misspelled word, it cannot stand for a permission that would be lost without it.
var ErrInapplicableVerb = errors.New("does not apply")

// isInapplicable reports whether brokers never check an ACL's operation on its resource type. They
// accept Delete on the cluster for deleting any topic, although kafka-acls.sh cannot add it.
func isInapplicable(b access.Binding) bool {
	return b.Operation&(b.Resource.Operations()|access.All) == 0 && (b.Resource != access.Cluster || b.Operation != access.Delete)
}

// checkVerbs records an error for each verb that applies to none of the rule's resources.
func (m *Meaning) checkVerbs(rule access.RoleRule) {
	resources, _ := expand(access.RoleRule{Resources: rule.Resources, Verbs: []string{"*"}}) // the words are valid
	var possible access.Operations
	for _, b := range resources {
		possible |= b.Resource.Operations()
	}
	for _, verb := range rule.Verbs {
		acls, _ := expand(access.RoleRule{Resources: rule.Resources, Verbs: []string{verb}})
		if len(resources) > 0 && len(slices.DeleteFunc(acls, isInapplicable)) == 0 && len(m.Invalid) < maxErrors {
			m.Invalid = append(m.Invalid, fmt.Errorf("the verb %.64s %w to %.128s; remove it, or use %s",
				verb, ErrInapplicableVerb, strings.Join(rule.Resources, " or "), strings.ToLower(possible.String())))
		}
	}
}

// impossible returns an error for the first ACL of a rule that applies to no topic, partition, subject or connector.
func impossible(acls []access.Binding, rule access.RoleRule) error {
	for _, b := range acls {
		switch {
		case hasImpossibleRESTName(b):
			return restapi.CheckName(b.Pattern)
		case b.Resource != access.Topic || topicName.MatchString(b.Name):
		// A name that only suits groups may share their rule, but not an attempt at a pattern.
		case len(rule.Resources) > 1 && !strings.ContainsAny(b.Name, "*$"):
		case b.MeansPartition():
			if err := checkPartitionACL(b, rule.Verbs); err != nil {
				return err
			}
		default:
			return fmt.Errorf("no topic can match %.64q; a name has only letters, digits, dots, dashes and underscores, and * only at its end", b.Name)
		}
	}
	return nil
}

// keep returns the distinct valid words, and records an error for each other one.
func (m *Meaning) keep(words []string, validate func(string) error) (valid []string) {
	seen := make(map[string]bool, len(words))
	for _, word := range words {
		if seen[word] {
			continue
		}
		seen[word] = true
		if err := validate(word); err == nil {
			valid = append(valid, word)
		} else if len(m.Invalid) < maxErrors {
			m.Invalid = append(m.Invalid, err)
		}
	}
	return valid
}

func check(rule access.RoleRule) error {
	_, err := expand(rule)
	return err
}

func checkName(name string) error {
	switch {
	case name == "":
		return errors.New("a name is empty")
	case len(name) > maxName:
		return fmt.Errorf("the name %.32q... is longer than %d bytes", name, maxName)
	case !utf8.ValidString(name): // Kafka would store another name
		return fmt.Errorf("the name %q is not valid UTF-8", name)
	case strings.ContainsFunc(name, unicode.IsControl):
		return fmt.Errorf("the name %q contains a control character", name)
	}
	return nil
}

// ReadListed returns the ACLs in the Role's annotation.
func (r *Role) ReadListed() ([]access.Binding, error) {
	if !isText(r.ListedAt) {
		return nil, fmt.Errorf("annotation %s is not a string; write it as a block that starts with |", access.RoleAnnotation)
	}
	listed, err := access.ReadList("annotation "+access.RoleAnnotation+", line", r.Listed)
	for _, b := range listed {
		if b.IsReceipt() {
			return nil, fmt.Errorf("annotation %s: the principal type of %s is reserved for ownership receipts", access.RoleAnnotation, b.Principal)
		}
		if err := errors.Join(checkName(b.Name), checkName(b.Principal), checkName(b.Host)); err != nil {
			return nil, fmt.Errorf("annotation %s: %w", access.RoleAnnotation, err)
		}
	}
	return listed, err
}
