package access

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

const (
	// RoleGroup is the API group of the Kubernetes Role rules that represent ACLs.
	RoleGroup = "kafka.sluice.dev"
	// RoleAnnotation holds a Role's ACLs that rules cannot express, in the format of kafka-acls.sh
	// --list.
	RoleAnnotation = RoleGroup + "/acls"
)

// RoleRule is a Role rule in RoleGroup.
type RoleRule struct{ Resources, Names, Verbs []string }

// Bindings returns the ACLs that the rule represents. A trailing "*" makes a name a prefix, and a
// rule without names matches all resources. In a rule with several resources, each gets only the
// verbs and names that apply to it.
func (r RoleRule) Bindings(principal string) (bindings []Binding, err error) {
	operations, err := readWords(r.Verbs, []Operations{All}, OperationNamed)
	if err != nil {
		return nil, err
	}
	resources, err := readWords(r.Resources, slices.Collect(Resources()), func(word string) (Resource, error) {
		return ResourceNamed(strings.TrimSuffix(word, "s"))
	})
	if err != nil {
		return nil, err
	}
	names := r.Names
	if len(names) == 0 {
		names = []string{Anything}
	}
	for _, resource := range resources {
		for _, name := range names {
			pattern, ok := patternInRule(resource, name)
			if !ok && len(resources) == 1 {
				return nil, fmt.Errorf("the cluster resource is always named %s, not %q; remove resourceNames", ClusterName, name)
			}
			for _, operation := range operations {
				if ok && (len(resources) == 1 || operation&(resource.Operations()|All) != 0) {
					bindings = append(bindings, Binding{Pattern: pattern, Principal: principal, Host: Anywhere, Operation: operation})
				}
			}
		}
	}
	return bindings, nil
}

// patternInRule parses an entry of resourceNames. ok is false if no resource can have that name.
func patternInRule(resource Resource, name string) (pattern Pattern, ok bool) {
	pattern = Pattern{Resource: resource, Name: name}
	if start, prefixed := strings.CutSuffix(name, "*"); prefixed && start != "" {
		pattern.Name, pattern.Prefixed = start, true
	}
	if only := (Pattern{Resource: Cluster, Name: ClusterName}); resource == Cluster {
		return only, pattern.Covers(only)
	}
	return pattern, true
}

// Covers reports whether p matches every resource that other matches. A topic covers its partitions.
func (p Pattern) Covers(other Pattern) bool {
	return p == other || p.contains(other) && !other.everything()
}

// readWords parses the words of a rule, expanding "*" to all.
func readWords[T any](words []string, all []T, read func(string) (T, error)) (values []T, err error) {
	for _, word := range words {
		if word == "*" {
			values = append(values, all...)
			continue
		}
		value, err := read(word)
		if err != nil {
			return nil, err
		}
		values = append(values, value)
	}
	return values, nil
}

// RoleSubject is a subject of a RoleBinding.
type RoleSubject struct{ Kind, Namespace, Name string }

// authenticated is the Kubernetes group that represents User:*.
const authenticated = "system:authenticated"

// serviceAccount matches a mesh identity principal and captures its trust domain, namespace and
// name.
var serviceAccount = regexp.MustCompile(`^User:spiffe://([^/]+)/ns/([a-z0-9-]+)/sa/([a-z0-9.-]+)$`)

// subjectOf returns the subject for a principal. A principal without a Kubernetes equivalent
// becomes a User of the same name.
func subjectOf(principal, trustDomain string) RoleSubject {
	if principal == Everybody {
		return RoleSubject{Kind: "Group", Name: authenticated}
	}
	if account := serviceAccount.FindStringSubmatch(principal); len(account) > 3 && account[1] == trustDomain {
		return RoleSubject{"ServiceAccount", account[2], account[3]}
	}
	return RoleSubject{Kind: "User", Name: principal}
}

// Account returns the service account that the subject refers to, by kind or by its Kubernetes user
// name. ok is false for any other subject.
func (s RoleSubject) Account() (namespace, name string, ok bool) {
	if s.Kind == "ServiceAccount" {
		return s.Namespace, s.Name, true
	}
	rest, isAccount := strings.CutPrefix(s.Name, "system:serviceaccount:")
	namespace, name, _ = strings.Cut(rest, ":")
	return namespace, name, s.Kind == "User" && isAccount && namespace != "" && name != "" && !strings.Contains(name, ":")
}

// Principal returns the subject's Kafka principal.
func (s RoleSubject) Principal(trustDomain string) (string, error) {
	if namespace, name, ok := s.Account(); ok {
		return "User:spiffe://" + trustDomain + "/ns/" + namespace + "/sa/" + name, nil
	}
	switch kind, name, _ := strings.Cut(s.Name, ":"); {
	case s.Kind == "Group" && s.Name == authenticated:
		return Everybody, nil
	case s.Kind == "Group":
		return "", fmt.Errorf("%s %s is not a Kafka principal, because Kafka has no groups of clients; bind each service account", s.Kind, s.Name)
	case s.Kind == "User" && kind+":" == receiptType:
		return "", fmt.Errorf("the principal type of %s is reserved for ownership receipts", s.Name)
	case s.Kind == "User" && kind != "" && kind != "system" && name != "":
		return s.Name, nil
	default:
		return "", fmt.Errorf("%s %s is not a Kafka principal; a User's name must be the full principal, as in User:CN=alice", s.Kind, s.Name)
	}
}

// fitsRule reports whether a Role rule can express the ACL.
func (b Binding) fitsRule() bool {
	if _, err := (RoleSubject{Kind: "User", Name: b.Principal}).Principal(""); err != nil || strings.HasPrefix(b.Principal, "system:") {
		return false
	}
	if b.Resource == Cluster && (b.Prefixed || b.Name != ClusterName) {
		return false
	}
	// Rules reject an operation that does not apply to their resource, but can have Delete on the cluster.
	if b.meaningless() && (b.Resource != Cluster || b.Operation != Delete) {
		return false
	}
	return !b.Deny && b.Host == Anywhere && (b.everything() || !strings.Contains(b.Name, "*"))
}

// Roles formats ACLs as a Role and a RoleBinding for each principal.
func Roles(bindings []Binding, namespace, trustDomain string) string {
	own := map[string][]Binding{}
	var principals []string
	for _, b := range bindings {
		if own[b.Principal] == nil {
			principals = append(principals, b.Principal)
		}
		own[b.Principal] = append(own[b.Principal], b)
	}
	slices.Sort(principals)
	if namespace != "" {
		namespace = ", namespace: " + quoteYAML(namespace)
	}
	var out strings.Builder
	taken := map[string]bool{}
	for i, principal := range principals {
		if i > 0 {
			out.WriteString("---\n")
		}
		subject := subjectOf(principal, trustDomain)
		metadata := "name: " + roleName(subject, taken) + namespace
		out.WriteString(role(own[principal], metadata))
		if !slices.ContainsFunc(own[principal], Binding.fitsRule) {
			continue
		}
		place := "apiGroup: rbac.authorization.k8s.io"
		if subject.Kind == "ServiceAccount" {
			place = "namespace: " + quoteYAML(subject.Namespace)
		}
		name, _, _ := strings.Cut(metadata, ",")
		fmt.Fprintf(&out, "---\napiVersion: rbac.authorization.k8s.io/v1\nkind: RoleBinding\nmetadata: {%s}\nroleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, %s}\nsubjects:\n- {kind: %s, %s, name: %s}\n",
			metadata, name, subject.Kind, place, quoteYAML(subject.Name))
	}
	return out.String()
}

// role formats the ACLs of one principal. Names with the same operations share a rule, and ACLs
// that rules cannot express go in the annotation.
func role(bindings []Binding, metadata string) string {
	type kind struct {
		resource   Resource
		operations Operations
		everything bool
	}
	var kinds []kind
	names, rest := map[kind][]string{}, []Binding{}
	for _, b := range Merge(bindings) {
		if !b.fitsRule() {
			for operation := range b.Operation.Each() {
				b.Operation = operation
				rest = append(rest, b)
			}
			continue
		}
		k := kind{b.Resource, b.Operation, b.everything()}
		if names[k] == nil {
			kinds = append(kinds, k)
		}
		if b.Prefixed {
			b.Name += "*"
		}
		names[k] = append(names[k], quoteYAML(b.Name))
	}
	var out strings.Builder
	fmt.Fprintf(&out, "apiVersion: rbac.authorization.k8s.io/v1\nkind: Role\nmetadata:\n  %s\n", strings.ReplaceAll(metadata, ", ", "\n  "))
	if len(rest) > 0 {
		list := strings.ReplaceAll(strings.TrimSpace(WriteList(rest)), "\n", "\n      ")
		fmt.Fprintf(&out, "  annotations:\n    %s: |\n      %s\n", RoleAnnotation, list)
	}
	if len(kinds) == 0 {
		out.WriteString("rules: []\n")
		return out.String()
	}
	out.WriteString("rules:\n")
	for _, k := range kinds {
		named := ""
		if !k.everything {
			named = "resourceNames: [" + strings.Join(names[k], ", ") + "], "
		}
		fmt.Fprintf(&out, "- {apiGroups: [%s], resources: [%ss], %sverbs: [%s]}\n", RoleGroup, strings.ToLower(k.resource.String()), named, verbs(k.operations))
	}
	return out.String()
}

func verbs(operations Operations) string {
	return strings.ReplaceAll(strings.ToLower(operations.String()), "all", "'*'")
}

// invalidInName matches the characters to replace in an object name.
var invalidInName = regexp.MustCompile(`[^a-z0-9.]+`)

// roleName derives a unique Role name from a subject.
func roleName(subject RoleSubject, taken map[string]bool) string {
	plain := strings.TrimPrefix(strings.ToLower(subject.Namespace+"-"+subject.Name), "-user:")
	base := "kafka-" + strings.Trim(invalidInName.ReplaceAllString(plain, "-"), "-.")
	name := base
	for i := 2; taken[name]; i++ {
		name = fmt.Sprintf("%s-%d", base, i)
	}
	taken[name] = true
	return name
}
