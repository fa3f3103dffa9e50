package access

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// userResources and userOperations are the resource types and operations that a Strimzi KafkaUser
// supports.
var userResources = map[Resource]string{Topic: "topic", Group: "group", Cluster: "cluster", TransactionalID: "transactionalId"}

const userOperations = every &^ (CreateTokens | DescribeTokens | TwoPhaseCommit)

// UserRule formats an ACL as an item of a Strimzi KafkaUser's spec.authorization.acls.
func UserRule(b Binding) (string, error) {
	kind := userResources[b.Resource]
	if unsupported := b.Operation &^ userOperations; kind == "" || unsupported != 0 || b.Resource == Cluster && (b.Prefixed || b.Name != ClusterName) {
		return "", fmt.Errorf("a KafkaUser does not support %s on %s", b.Operation, b.Pattern)
	}
	var fields []string
	if b.Deny {
		fields = append(fields, "type: deny")
	}
	resource := "type: " + kind
	if b.Resource != Cluster {
		resource += ", name: " + quoteYAML(b.Name)
	}
	if b.Prefixed {
		resource += ", patternType: prefix"
	}
	fields = append(fields, "resource: {"+resource+"}", "operations: ["+b.Operation.String()+"]")
	if b.Host != Anywhere {
		fields = append(fields, "host: "+quoteYAML(b.Host))
	}
	return "- {" + strings.Join(fields, ", ") + "}", nil
}

// yamlKeywords are plain scalars that YAML does not parse as strings.
var yamlKeywords = []string{"true", "false", "yes", "no", "on", "off", "y", "n", "null"}

// plainText matches strings that need no YAML quoting, except for yamlKeywords.
var plainText = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9._/-]*$`)

func quoteYAML(text string) string {
	if plainText.MatchString(text) && !slices.Contains(yamlKeywords, strings.ToLower(text)) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", "''") + "'"
}

// userName matches a valid Kubernetes name for a KafkaUser.
var userName = regexp.MustCompile(`^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$`)

// KafkaUsers formats sorted ACLs as Strimzi KafkaUsers for a cluster; namespace may be empty. rest
// holds the ACLs that a KafkaUser cannot express.
func KafkaUsers(bindings []Binding, namespace, cluster string) (manifest string, rest []Binding) {
	type user struct{ authentication, rules string }
	users := map[string]*user{}
	for _, b := range Merge(bindings) {
		name, authentication := strings.TrimPrefix(b.Principal, "User:"), "scram-sha-512"
		if certified, ok := strings.CutPrefix(name, "CN="); ok {
			name, authentication = certified, "tls-external"
		}
		rule, err := UserRule(b)
		known := users[name]
		// One KafkaUser cannot represent two principals.
		if err != nil || !userName.MatchString(name) || known != nil && known.authentication != authentication {
			rest = append(rest, b)
			continue
		}
		if known == nil {
			known = &user{authentication: authentication}
			users[name] = known
		}
		known.rules += "    " + rule + "\n"
	}
	var out strings.Builder
	if namespace != "" {
		namespace = "  namespace: " + quoteYAML(namespace) + "\n"
	}
	for i, name := range slices.Sorted(maps.Keys(users)) {
		if i > 0 {
			out.WriteString("---\n")
		}
		fmt.Fprintf(&out, "apiVersion: kafka.strimzi.io/v1\nkind: KafkaUser\nmetadata:\n  name: %s\n%s  labels: {strimzi.io/cluster: %s}\nspec:\n", quoteYAML(name), namespace, quoteYAML(cluster))
		if users[name].authentication != "tls-external" {
			out.WriteString("  # Generates a new password unless authentication.password refers to a Secret with the current one.\n")
		}
		fmt.Fprintf(&out, "  authentication: {type: %s}\n  authorization:\n    type: simple\n    acls:\n%s", users[name].authentication, users[name].rules)
	}
	return out.String(), rest
}
