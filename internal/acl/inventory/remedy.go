package inventory

import (
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts/objects"
)

// Remedy returns instructions for granting the requirements, in the form in which the principal's
// ACLs are defined.
func (set *Set) Remedy(index *access.Index, who access.Requester, request access.Request) string {
	add, remove := index.Fix(who, request)
	var steps, lines []string
	for _, b := range remove {
		steps, lines = set.step(steps, lines, b, "remove", "remove the Deny ACL", func(o *objects.ACLSource) bool { return slices.Contains(o.ACLs, b) })
	}
	for _, b := range access.Merge(add) {
		steps, lines = set.step(steps, lines, b, "add", "add", func(o *objects.ACLSource) bool { return o.Principal == who.Principal })
	}
	var out strings.Builder
	for i, step := range steps {
		if i == 0 || steps[i-1] != step {
			out.WriteString(step + "\n")
		}
		out.WriteString("  " + lines[i] + "\n")
	}
	if slices.ContainsFunc(request.Needs, access.Requirement.MeansPartition) {
		fixed := access.New(slices.Concat(Without(set.Bindings, remove), add), set.Config).WithPartitionACLs()
		out.WriteString(set.supportStep(fixed.Checks(who, request)))
	}
	return strings.TrimSpace(out.String())
}

// step appends one line of a remedy and its heading. A Strimzi KafkaUser gets a rule, because the
// operator would revert any other change. So does a Role, because its controller would never revoke a
// manual ACL. Otherwise the line is a kafka-acls.sh command.
func (set *Set) step(steps, lines []string, b access.Binding, verb, action string, writes func(*objects.ACLSource) bool) (where, what []string) {
	if i := slices.IndexFunc(set.Objects, writes); i >= 0 && strings.HasPrefix(set.Objects[i].Object.APIVersion, "kafka.strimzi.io/") {
		if rule, err := access.UserRule(b); err == nil {
			return append(steps, fmt.Sprintf("in %s, %s", set.Objects[i].Object, action)), append(lines, rule)
		}
	}
	if rule, ok := roleRule(b); ok && set.hasRoles && verb == "add" && !slices.ContainsFunc(set.Objects, writes) {
		role := "a Role"
		if set.roleNamespace != "" {
			role += " of namespace " + set.roleNamespace
		}
		return append(steps, fmt.Sprintf("in %s that is bound only to %s, add", role, b.Principal)), append(lines, rule)
	}
	command, err := access.Command(b, verb)
	if err != nil {
		command = "# " + err.Error()
	}
	return append(steps, action+" with kafka-acls.sh"), append(lines, command)
}

// roleRule returns an Allow ACL as an item of a Role's rules. ok is false if a rule cannot express it.
func roleRule(b access.Binding) (rule string, ok bool) {
	r := access.RoleRule{Resources: []string{strings.ToLower(b.Resource.String()) + "s"}}
	for operation := range b.Operation.Each() {
		r.Verbs = append(r.Verbs, strings.ToLower(operation.String()))
	}
	names := ""
	if b.Resource != access.Cluster {
		if r.Names = []string{b.Name}; b.Prefixed {
			r.Names[0] += "*"
		}
		names = fmt.Sprintf(", resourceNames: [%q]", r.Names[0])
	}
	meant, err := r.Bindings(b.Principal)
	rule = fmt.Sprintf("- {apiGroups: [%s], resources: [%s]%s, verbs: [%s]}", access.RoleGroup, r.Resources[0], names, strings.Join(r.Verbs, ", "))
	return rule, err == nil && slices.Equal(access.Merge(meant), []access.Binding{b})
}
