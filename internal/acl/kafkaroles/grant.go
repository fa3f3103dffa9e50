package kafkaroles

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
)

// Grant is the smallest Role and RoleBinding that give one subject some permissions.
type Grant struct {
	// Namespace holds both objects. It is Kafka's, or one to which the names are delegated.
	Namespace string
	// Cluster is the value of ClusterLabel, or empty for a binding without it.
	Cluster string
	// Subject is a ServiceAccount, or a User whose name is a Kafka principal.
	Subject access.RoleSubject
	Needs   []access.Requirement
	// Denies go in the annotation of the Role.
	Denies []access.Binding
}

// Manifest returns both objects as YAML. It fails unless the controller reads them as exactly the Needs.
func (g *Grant) Manifest() (string, error) {
	if err := g.check(); err != nil {
		return "", err
	}
	needs := merged(g.Needs)
	var rules strings.Builder
	for _, need := range needs {
		rule, err := roleRule(need)
		if err != nil {
			return "", err
		}
		rules.WriteString(rule + "\n")
	}
	subject := fmt.Sprintf("{kind: User, apiGroup: %s, name: %q}", RoleKind.Group, g.Subject.Name)
	if namespace, name, ok := g.Subject.Account(); ok {
		subject = fmt.Sprintf("{kind: ServiceAccount, name: %s, namespace: %s}", scalar(name), scalar(namespace))
	}
	denies := ""
	if len(g.Denies) > 0 {
		denies = access.WriteList(g.Denies)
	}
	name := g.name(needs[0], subject+rules.String()+denies)
	metadata, labels := "name: "+name, ""
	if g.Namespace != "" {
		metadata += ", namespace: " + scalar(g.Namespace)
	}
	if g.Cluster != "" {
		labels = fmt.Sprintf(", labels: {%s: %s}", ClusterLabel, scalar(g.Cluster))
	}
	roleMetadata := metadata
	if denies != "" { // the annotation needs no binding, so the Role has the label too
		roleMetadata += fmt.Sprintf("%s, annotations: {%s: %q}", labels, access.RoleAnnotation, denies)
	}
	return fmt.Sprintf(`apiVersion: %[1]s/v1
kind: Role
metadata: {%[7]s}
rules:
%[3]s---
apiVersion: %[1]s/v1
kind: RoleBinding
metadata: {%[2]s%[4]s}
roleRef: {apiGroup: %[1]s, kind: Role, name: %[5]s}
subjects:
- %[6]s
`, RoleKind.Group, metadata, rules.String(), labels, name, subject, roleMetadata), nil
}

// check returns an error for a field that the API server or the controller would reject.
func (g *Grant) check() error {
	namespace, name, isAccount := g.Subject.Account()
	switch {
	case len(g.Needs) == 0:
		return errors.New("there is nothing to grant")
	case g.Namespace != "" && len(validation.IsDNS1123Label(g.Namespace)) > 0:
		return fmt.Errorf("%.64q is not a valid name for the Role's namespace", g.Namespace)
	case len(validation.IsValidLabelValue(g.Cluster)) > 0:
		return fmt.Errorf("%.64q is not a valid value for the label %s", g.Cluster, ClusterLabel)
	case !isAccount && slices.ContainsFunc(g.Needs, func(need access.Requirement) bool { return slices.Contains(restapi.Resources, need.Resource) }):
		return errNoMeshIdentity
	case isAccount && !identity.IsAccount(namespace+"/"+name):
		return fmt.Errorf("%.128q is not the namespace and name of a service account", namespace+"/"+name)
	}
	_, err := g.Subject.Principal("")
	return cmp.Or(err, checkName(g.Subject.Name))
}

// scalar quotes a Kubernetes name if YAML would read it as a number or a boolean.
func scalar(name string) string {
	text, _ := yaml.Marshal(name) // a string always has a YAML form
	return strings.TrimSpace(string(text))
}

var notInName = regexp.MustCompile(`[^a-z0-9]+`)

// maxReadableName keeps a name with its hash within the length of a DNS label.
const maxReadableName = 54

// name returns the name of both objects. It has a hash of their content, so that applying a grant
// never replaces a different one, and applying the same one again changes nothing.
func (g *Grant) name(first access.Requirement, content string) string {
	text := strings.ToLower(strings.TrimPrefix(g.Subject.Name, "User:") + "-" + first.Operation.String() + "-" + first.Name)
	text = notInName.ReplaceAllString(text, "-")
	hash := sha256.Sum256([]byte(g.Cluster + "\n" + content))
	return fmt.Sprintf("%s-%x", cmp.Or(strings.Trim(text[:min(len(text), maxReadableName)], "-"), "kafka"), hash[:4])
}

// merged returns one requirement for each pattern, with topics first.
func merged(needs []access.Requirement) (all []access.Requirement) {
	for _, need := range needs {
		if at := slices.IndexFunc(all, func(other access.Requirement) bool { return other.Pattern == need.Pattern }); at >= 0 {
			if all[at].Operation |= need.Operation; all[at].Operation&access.All != 0 {
				all[at].Operation = access.All
			}
		} else {
			all = append(all, need)
		}
	}
	slices.SortFunc(all, func(a, b access.Requirement) int {
		return cmp.Or(cmp.Compare(a.Resource, b.Resource), cmp.Compare(nameInRule(a.Pattern), nameInRule(b.Pattern)))
	})
	return all
}

func nameInRule(p access.Pattern) string {
	if p.Prefixed {
		return p.Name + "*"
	}
	return p.Name
}

func verbsOf(operations access.Operations) (verbs []string) {
	for operation := range operations.Each() {
		verbs = append(verbs, strings.ToLower(operation.String()))
	}
	return verbs
}

// roleRule returns a requirement as an item of a Role's rules. It fails if the rule would mean anything else.
func roleRule(need access.Requirement) (string, error) {
	r := Rule{RoleRule: access.RoleRule{Resources: []string{strings.ToLower(need.Resource.String()) + "s"}, Verbs: verbsOf(need.Operation)}}
	names := ""
	if need.Resource != access.Cluster {
		r.Names = []string{nameInRule(need.Pattern)}
		names = fmt.Sprintf(", resourceNames: [%q]", r.Names[0])
	}
	meaning := r.Read()
	if err := errors.Join(append(meaning.Invalid, meaning.Impossible)...); err != nil {
		return "", err
	}
	if !slices.Equal(access.Merge(meaning.ACLs), []access.Binding{{Pattern: need.Pattern, Host: access.Anywhere, Operation: need.Operation}}) {
		return "", fmt.Errorf("a Role cannot grant exactly %s", need)
	}
	return fmt.Sprintf("- {apiGroups: [%s], resources: [%s]%s, verbs: [%s]}", access.RoleGroup, r.Resources[0], names, strings.Join(r.Verbs, ", ")), nil
}

// FitsRule reports whether a Role can grant exactly a requirement.
func FitsRule(need access.Requirement) bool {
	_, err := roleRule(need)
	return err == nil
}
