package access

import (
	"fmt"
	"regexp"
	"strings"
)

// Merge combines sorted ACLs that differ only in their operation, as kafka-acls.sh commands and
// KafkaUsers do. An operation that does not apply to the resource is not combined with those that
// do, because both reject it.
func Merge(bindings []Binding) (merged []Binding) {
	for _, b := range bindings {
		operation := b.Operation
		if len(merged) > 0 {
			last := &merged[len(merged)-1]
			alike := b.meaningless() == last.meaningless()
			if b.Operation = last.Operation; b == *last && alike {
				last.Operation |= operation
				continue
			}
		}
		b.Operation = operation
		merged = append(merged, b)
	}
	return merged
}

// meaningless reports whether the ACL has an operation that does not apply to its resource.
func (b Binding) meaningless() bool { return b.Operation&^(b.Resource.Operations()|All) != 0 }

// resourceOptions maps resource types to kafka-acls.sh options.
var resourceOptions = map[Resource]string{
	Topic: "--topic", Group: "--group", TransactionalID: "--transactional-id", DelegationToken: "--delegation-token", User: "--user-principal",
}

// Command returns the kafka-acls.sh command for an ACL; verb is "add" or "remove". The command
// reads the broker address from $BOOTSTRAP. It fails for ACLs that Kafka accepts but kafka-acls.sh
// cannot create.
func Command(b Binding, verb string) (string, error) {
	if unsupported := b.Operation &^ (b.Resource.Operations() | All); unsupported != 0 {
		return "", fmt.Errorf("kafka-acls.sh does not support %s on a %s", unsupported, b.Resource.Word())
	}
	permission := "allow"
	if b.Deny {
		permission = "deny"
	}
	words := []string{`kafka-acls.sh --bootstrap-server "$BOOTSTRAP"`, "--" + verb, "--" + permission + "-principal", quote(b.Principal)}
	if b.Host != Anywhere {
		words = append(words, "--"+permission+"-host", quote(b.Host))
	}
	for operation := range b.Operation.Each() {
		words = append(words, "--operation", operation.String())
	}
	switch {
	case b.Resource != Cluster:
		words = append(words, resourceOptions[b.Resource], quote(b.Name))
	case b.Prefixed || b.Name != ClusterName:
		return "", fmt.Errorf("kafka-acls.sh only supports the cluster name %s", ClusterName)
	default:
		words = append(words, "--cluster")
	}
	if b.Prefixed {
		words = append(words, "--resource-pattern-type prefixed")
	}
	return strings.Join(words, " "), nil
}

// shellWord matches a word that needs no shell quoting.
var shellWord = regexp.MustCompile(`^[A-Za-z0-9._/:=@,-]+$`)

func quote(word string) string {
	if shellWord.MatchString(word) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}
