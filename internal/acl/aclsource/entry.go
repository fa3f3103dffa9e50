package aclsource

import (
	"context"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// Entry is an ACL as a manifest writes it, for rules to check. A part that is only known at run time
// stays as it is written, such as $USER.
type Entry struct {
	Principal, Host string
	Deny            bool
	Resource        access.Resource
	// Pattern is the pattern type in lowercase.
	Name, Pattern, Operation string
	// Bootstrap is the address that a command connects to, and Namespace that of its Kafka cluster. Each
	// is empty if it is unknown.
	Bootstrap, Namespace string
	At                   Places
}

// Places locates the parts of an Entry. Pattern is zero for the default.
type Places struct{ Principal, Host, Name, Pattern, Operation script.Place }

// Origin is the kind of object that declares an Entry. The values are those of the fact origin.
type Origin string

// The origins.
const (
	FromCommand    Origin = "command"
	FromCrossplane Origin = "crossplane"
	FromJikkou     Origin = "jikkou"
	FromRole       Origin = "role"
)

// Entries returns the ACLs that an object adds, whether or not they will be in force. It covers the
// objects that Read does, RoleBindings, and the annotation of a Role.
func Entries(ctx context.Context, in facts.Home, state surroundings.Surroundings) (Origin, []Entry) {
	switch kind := surroundings.KindOf(in.Root); {
	case kind == kafkaroles.BindingKind:
		return FromRole, boundEntries(ctx, in, state)
	case kind == kafkaroles.RoleKind:
		return FromRole, listedEntries(in)
	case kind == JikkouAuthorization:
		return FromJikkou, jikkouEntries(ctx, in, state)
	case slices.Contains(CrossplaneKinds, kind):
		return FromCrossplane, readCrossplane(in.Root).entries
	}
	if w := workload.Outline(in.Root, in.Name.Namespace); w != nil && mayRunTool(ctx, w, state) {
		if source := readPod(ctx, w, state); source != nil {
			return FromCommand, source.entries
		}
	}
	return FromCommand, nil
}

// mayRunTool reports whether a pod or one of its ConfigMaps names kafka-acls. It spares most pods the
// tracing of their scripts.
func mayRunTool(ctx context.Context, w *workload.Workload, state surroundings.Surroundings) bool {
	configMaps := script.NewSight(ctx, w.Object.Namespace, state)
	defer configMaps.Close()
	var names func(node *document.Node) bool
	names = func(node *document.Node) bool {
		if strings.HasPrefix(node.Key, "configMap") {
			for _, text := range configMaps.ConfigMap(node.Get("name").Text()).Texts {
				if strings.Contains(text.Value, "acls") {
					return true
				}
			}
		}
		return strings.Contains(node.Text(), "acls") || slices.ContainsFunc(node.Children, names)
	}
	spec := w.Pod.Get("spec")
	return spec != nil && mayUseKafka(w) && names(spec)
}

// entryOf returns an ACL whose parts are all at one node.
func entryOf(b access.Binding, node *document.Node) Entry {
	at, pattern := script.At(node), literal
	if b.Prefixed {
		pattern = prefixed
	}
	return Entry{
		Principal: b.Principal, Host: b.Host, Deny: b.Deny,
		Resource: b.Resource, Name: b.Name, Pattern: pattern, Operation: b.Operation.String(),
		At: Places{Principal: at, Host: at, Name: at, Operation: at},
	}
}

// boundEntries returns the ACLs of a RoleBinding, each at its subject.
func boundEntries(ctx context.Context, in facts.Home, state surroundings.Surroundings) (all []Entry) {
	bound := kafkaroles.ReadBinding(ctx, state, in.Root, in.Name.Namespace)
	for _, b := range bound.ACLs {
		all = append(all, entryOf(b, bound.Subjects[b.Principal]))
	}
	return all
}

func listedEntries(in facts.Home) (all []Entry) {
	if role := kafkaroles.ReadRole(nil, in.Root, in.Name.Namespace); role != nil && role.HasListed() {
		listed, _ := role.ReadListed() // acl/invalid-role reports the error
		for _, b := range listed {
			all = append(all, entryOf(b, role.ListedAt))
		}
	}
	return all
}

// jikkouEntries returns a principal's own ACLs, and those of its roles at the names of the roles.
func jikkouEntries(ctx context.Context, in facts.Home, state surroundings.Surroundings) []Entry {
	source := readJikkou(in.Root)
	for _, name := range in.Root.At("spec", "roles").Items() {
		role, known := state.Object(ctx, jikkouRole, in.Name.Namespace, name.Text())
		if known != surroundings.Found {
			continue
		}
		for _, b := range readJikkou(role.Root).ACLs {
			b.Principal = source.Member
			source.entries = append(source.entries, entryOf(b, name))
		}
	}
	return source.entries
}
