package strimzi

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

const (
	// IgnoredUsersVariable is the User Operator's pattern of users whose ACLs it does not delete.
	// It has no default, so setting it exposes no ACL: since 0.48 those of ANONYMOUS and * are deleted too.
	IgnoredUsersVariable = "STRIMZI_IGNORED_USERS_PATTERN"
	// AllServiceAccounts is the pattern that matches every SPIFFE ID.
	AllServiceAccounts = "spiffe://.*"
	// AllTokens is that for the subject of every service account token.
	AllTokens = "system:serviceaccount:.*"
)

// ManagesACLs reports whether a Kafka resource has a User Operator that deletes the ACLs of
// users without a KafkaUser.
func ManagesACLs(kafka *document.Node) bool {
	operator, authorization := kafka.At("spec", "entityOperator", "userOperator"), kafka.At("spec", "kafka", "authorization")
	return operator != nil && (authorization.Get("type").Text() == "simple" || authorization.Get("supportsAdminApi").IsTrue())
}

// IgnoredUsers is the value of IgnoredUsersVariable in a Kafka resource.
type IgnoredUsers struct {
	// Entry is the environment variable, or nil.
	Entry *document.Node
	// Pattern is empty if the variable is unset or cannot be read.
	Pattern string
	// External is true if the variable has a valueFrom.
	External bool
	// Unreadable explains why the pattern cannot be evaluated. It is empty if it can.
	Unreadable string

	matcher *regexp.Regexp
}

// ReadIgnoredUsers reads the pattern of a Kafka resource in a namespace.
func ReadIgnoredUsers(ctx context.Context, kafka *document.Node, namespace string, around surroundings.Surroundings) IgnoredUsers {
	entry := document.EnvEntry(kafka.At("spec", "entityOperator", "template", "userOperatorContainer"), IgnoredUsersVariable)
	users := IgnoredUsers{Entry: entry, Pattern: entry.Get("value").Text()}
	if source := entry.Get("valueFrom"); source != nil && entry.Get("value") == nil {
		users.External = true
		reference := source.Get("configMapKeyRef")
		if reference == nil {
			users.Unreadable = "it comes from a Secret"
			return users
		}
		configMap, _ := around.ConfigMap(ctx, namespace, reference.Get("name").Text())
		value, found := configMap.Data[reference.Get("key").Text()]
		if !found {
			users.Unreadable = "it comes from ConfigMap " + reference.Get("name").Text() + ", which is not visible or lacks the key"
			return users
		}
		users.Pattern = value.Value
	}
	var err error
	if users.matcher, err = regexp.Compile(users.Pattern); err != nil {
		users.Unreadable = "Sluice cannot evaluate this regular expression"
		return users
	}
	users.matcher.Longest()
	return users
}

// Ignores reports whether the pattern matches all of the user names, each as a whole.
func (u IgnoredUsers) Ignores(names ...string) mesh.Answer {
	switch {
	case u.matcher != nil && slices.ContainsFunc(names, func(name string) bool { return u.matcher.FindString(name) != name }):
		return mesh.No
	case u.matcher != nil:
		return mesh.Yes
	// Java has syntax that Go lacks, but a last alternative matches whatever precedes it.
	case !slices.ContainsFunc(names, func(name string) bool { return !u.endsWithPatternFor(name) }):
		return mesh.Yes
	default:
		return mesh.Unknown
	}
}

// endsWithPatternFor reports whether one of the last alternatives is the pattern of the name's kind.
func (u IgnoredUsers) endsWithPatternFor(name string) bool {
	for _, alternative := range slices.Backward(strings.Split(u.Pattern, "|")[1:]) {
		if alternative != AllServiceAccounts && alternative != AllTokens {
			break
		}
		if strings.HasPrefix(name, strings.TrimSuffix(alternative, ".*")) {
			return !strings.Contains(u.Pattern, `\|`+alternative)
		}
	}
	return false
}

// IgnoresTokens reports whether the pattern matches the subject of any service account token.
func (u IgnoredUsers) IgnoresTokens() mesh.Answer {
	return u.Ignores("system:serviceaccount:a:a", "system:serviceaccount:0-zone-9:x.y-1")
}

// IgnoresServiceAccounts reports whether the pattern matches any service account of a trust domain.
func (u IgnoredUsers) IgnoresServiceAccounts(trustDomain string) mesh.Answer {
	return u.Ignores(
		identity.ID{TrustDomain: trustDomain, Namespace: "a", Account: "a"}.String(),
		identity.ID{TrustDomain: trustDomain, Namespace: "0-zone-9", Account: "x.y-1"}.String())
}

// Remedy explains how to make an unreadable pattern readable.
func (u IgnoredUsers) Remedy() string {
	if u.Pattern == "" {
		return "Write the pattern as a value in the resource, or keep it in a ConfigMap and pass that with --context-file."
	}
	return "End the pattern with |" + AllServiceAccounts + " and apply it."
}
