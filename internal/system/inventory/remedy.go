package inventory

import (
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
)

// Remedy returns instructions for granting the requirements, in the form in which the principal's
// ACLs are defined. roles is nil unless Roles are in use.
func (set *Set) Remedy(index *access.Index, who access.Requester, request access.Request, roles *RolePlace) string {
	var out strings.Builder
	if set.unwritten != nil && set.UserOf(who.Principal) == nil { // no Role helps before that is settled
		out.WriteString(set.Management.Why.Error() + "\n")
		index = set.IndexOf(slices.Concat(set.Bindings, set.unwritten)).WithPartitionACLs()
	}
	add, remove := index.Fix(who, request)
	var steps, lines []string
	for _, b := range remove {
		steps, lines = set.step(steps, lines, b, "remove", "remove the Deny ACL", func(o *objects.ACLSource) bool { return slices.Contains(o.ACLs, b) })
	}
	var byRole []access.Requirement
	for _, b := range access.Merge(add) {
		// The controller would never revoke a manual ACL.
		if need := (access.Requirement{Operation: b.Operation, Pattern: b.Pattern}); roles != nil && set.UserOf(who.Principal) == nil && kafkaroles.FitsRule(need) {
			byRole = append(byRole, need)
			continue
		}
		steps, lines = set.step(steps, lines, b, "add", "add", func(o *objects.ACLSource) bool { return o.Principal == who.Principal })
	}
	for i, step := range steps {
		if i == 0 || steps[i-1] != step {
			out.WriteString(step + "\n")
		}
		out.WriteString("  " + lines[i] + "\n")
	}
	if len(byRole) > 0 {
		out.WriteString(roles.Steps(byRole))
	}
	if slices.ContainsFunc(request.Needs, access.Requirement.MeansPartition) {
		fixed := access.New(slices.Concat(Without(set.Bindings, remove), add), set.Config).WithPartitionACLs()
		out.WriteString(set.supportStep(fixed.Checks(who, request)))
	}
	return strings.TrimSpace(out.String())
}

// UserOf returns the object, such as a KafkaUser, that defines all ACLs of a principal, or nil.
func (set *Set) UserOf(principal string) *objects.ACLSource {
	if at := slices.IndexFunc(set.Objects, func(o *objects.ACLSource) bool { return o.Principal == principal }); at >= 0 {
		return set.Objects[at]
	}
	return nil
}

// step appends one line of a remedy and its heading. A Strimzi KafkaUser gets a rule, because the
// operator would revert any other change. Otherwise the line is a kafka-acls.sh command.
func (set *Set) step(steps, lines []string, b access.Binding, verb, action string, writes func(*objects.ACLSource) bool) (where, what []string) {
	if i := slices.IndexFunc(set.Objects, writes); i >= 0 && strings.HasPrefix(set.Objects[i].Object.APIVersion, "kafka.strimzi.io/") {
		if rule, err := access.UserRule(b); err == nil {
			return append(steps, fmt.Sprintf("in %s, %s", set.Objects[i].Object, action)), append(lines, rule)
		}
	}
	command, err := access.Command(b, verb)
	if err != nil {
		command = "# " + err.Error()
	}
	return append(steps, action+" with kafka-acls.sh"), append(lines, command)
}

// Steps returns the commands that grant the requirements, and the objects that they print.
func (p *RolePlace) Steps(needs []access.Requirement) string {
	whole := p.Grant
	whole.Needs = needs
	var commands, manifests []string
	for _, grant := range whole.Split() {
		manifest, err := grant.Manifest()
		if err != nil {
			return "grant it with a Role, which fails because " + err.Error() + "\n"
		}
		commands, manifests = append(commands, grant.Command(p.cluster)+"\n"), append(manifests, manifest)
	}
	where := "Kafka's namespace"
	if p.Namespace != "" {
		where = "namespace " + p.Namespace
	}
	var text strings.Builder
	text.WriteString("grant it with a Role in " + where + "\n" + indent(strings.Join(commands, "")) + "which applies\n" + indent(strings.Join(manifests, "---\n")))
	for _, doubt := range slices.Concat(p.Doubts, p.bypassedOwners(needs)) {
		text.WriteString(doubt.Error() + "\n")
	}
	return text.String()
}

func indent(text string) string {
	var out strings.Builder
	for line := range strings.Lines(text) {
		out.WriteString("  " + line)
	}
	return out.String()
}
