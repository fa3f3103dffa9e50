// Package objectref parses and completes the arguments that name a Kubernetes object: kubectl's
// KIND[.GROUP]/NAME, NAMESPACE/NAME, or a bare NAME.
package objectref

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/verdict"
)

// Ref selects objects. An empty field matches any value, except that a service account only matches
// its own kind.
type Ref struct {
	// Kind is the lowercase singular.
	Kind, Group     string
	Namespace, Name string
	// qualifier is the text before the slash, and flag the value of --namespace.
	qualifier, flag string
}

// ErrSyntax is the error of Parse.
var ErrSyntax = errors.New("expected KIND/NAME, such as deploy/checkout or sa/checkout, or NAMESPACE/NAME")

// Parse reads an argument. namespace is the value of --namespace, and may be empty. The text before
// the slash is a namespace unless it is the kind of a client or no valid namespace name.
func Parse(text, namespace string) (Ref, error) {
	if namespace, name, ok := (access.RoleSubject{Kind: "User", Name: text}).Account(); ok {
		return Account(namespace, name), nil // as in kubectl --as system:serviceaccount:NAMESPACE:NAME
	}
	qualifier, name, qualified := strings.Cut(text, "/")
	switch {
	case !qualified && text != "":
		return Ref{Namespace: namespace, Name: text}, nil
	case qualifier == "" || qualifier[0] == '.' || name == "" || strings.Contains(name, "/"):
		return Ref{}, ErrSyntax
	}
	r := Ref{Name: name, qualifier: qualifier, flag: namespace}.asKind()
	if other, ok := r.AsNamespace(); ok && !r.IsClient() {
		return other, nil
	}
	return r, nil
}

// Account returns the reference to a service account.
func Account(namespace, name string) Ref {
	return Ref{Kind: ServiceAccount, Namespace: namespace, Name: name}
}

// To returns the reference to an object.
func To(object verdict.Object) Ref {
	return Ref{Kind: strings.ToLower(object.Kind), Namespace: object.Namespace, Name: object.Name}
}

func (r Ref) asKind() Ref {
	r.Kind, r.Group = kindAndGroup(r.qualifier)
	r.Namespace = r.flag
	return r
}

// AsNamespace reads KIND/NAME as NAMESPACE/NAME, for a namespace that is called like a kind. ok is false
// if no namespace can have that name.
func (r Ref) AsNamespace() (other Ref, ok bool) {
	r.Kind, r.Group, r.Namespace = "", "", r.qualifier
	return r, len(validation.IsDNS1123Label(r.qualifier)) == 0
}

// IsBare reports whether the argument is a name without a kind or namespace.
func (r Ref) IsBare() bool { return r.Kind == "" && r.qualifier == "" }

// IsAccount reports whether the kind is ServiceAccount.
func (r Ref) IsAccount() bool { return r.Kind == ServiceAccount && r.Group == "" }

// IsWorkload reports whether the kind is one whose pods may be Kafka clients.
func (r Ref) IsWorkload() bool { return slices.Contains(workloads, r.Kind) }

// IsClient reports whether objects of the kind can have a Kafka principal.
func (r Ref) IsClient() bool { return r.IsWorkload() || r.IsAccount() || r.Kind == KafkaUser }

// ClientKinds lists the kinds for which IsClient is true.
func ClientKinds() string {
	return strings.Join(append([]string{ServiceAccount, KafkaUser}, workloads...), ", ")
}

// String returns the argument, with its kind spelled out.
func (r Ref) String() string {
	switch {
	case r.Group != "":
		return r.Kind + "." + r.Group + "/" + r.Name
	case r.Kind != "":
		return r.Kind + "/" + r.Name
	case r.qualifier != "":
		return r.qualifier + "/" + r.Name
	default:
		return r.Name
	}
}

// Where returns " in namespace NAME", or "" for any namespace.
func (r Ref) Where() string {
	if r.Namespace == "" {
		return ""
	}
	return " in namespace " + r.Namespace
}

// Matches reports whether the reference selects an object. As in kubectl, a group may be cut at a dot.
func (r Ref) Matches(object verdict.Object) bool {
	group, _, _ := strings.Cut(object.APIVersion, "/")
	kind := strings.ToLower(object.Kind)
	return (r.Name == "" || r.Name == object.Name) && (r.Namespace == "" || r.Namespace == object.Namespace) &&
		(r.Kind == kind || r.Kind == "" && kind != ServiceAccount) &&
		(r.Group == "" || group == "" || strings.HasPrefix(group+".", r.Group+"."))
}

// Prefer limits a reference without a namespace to the kubeconfig's, if it selects an object there.
func (r Ref) Prefer(namespace string, objects []verdict.Object) Ref {
	there := r
	if there.Namespace = namespace; r.Namespace == "" && slices.ContainsFunc(objects, there.Matches) {
		return there
	}
	return r
}

// readings returns what the argument may mean, in order of precedence.
func (r Ref) readings() []Ref {
	other, ok := r.AsNamespace()
	switch account := Account(other.Namespace, r.Name); {
	case !ok:
		return []Ref{r}
	case r.Kind == "":
		return []Ref{r, r.asKind(), account}
	case r.IsAccount() && r.flag == "": // sa/NAME named a namespace before it named a kind
		return []Ref{other, account, r}
	default:
		return []Ref{r, other, account}
	}
}

// MayMean reports whether any reading of the argument selects an object.
func (r Ref) MayMean(object verdict.Object) bool {
	return slices.ContainsFunc(r.readings(), func(reading Ref) bool { return reading.Matches(object) })
}

// Select returns the workloads that an argument names: one, which may occur several times in all, or
// those that use one service account. names returns a workload's own name, and then its other names and
// its service account. preferred is the kubeconfig's namespace, or empty. The result is empty if nothing
// matches.
func Select[T any](r Ref, preferred string, all []T, names func(T) []verdict.Object) (found []T, err error) {
	var objects []verdict.Object
	for _, one := range all {
		objects = append(objects, names(one)...)
	}
	for _, reading := range r.readings() {
		reading = reading.Prefer(preferred, objects)
		var matches []verdict.Object
		for _, one := range all {
			own := names(one)
			at := slices.IndexFunc(own, reading.Matches)
			if at < 0 {
				continue
			}
			if !reading.IsAccount() {
				at = 0
			}
			found, matches = append(found, one), append(matches, own[at])
		}
		if len(found) > 0 {
			return found, r.Unique(matches)
		}
	}
	return nil, nil
}

// Unique returns an error that lists the objects if they differ.
func (r Ref) Unique(matches []verdict.Object) error {
	names := strs.Of(matches, verdict.Object.String)
	slices.Sort(names)
	if names = slices.Compact(names); len(names) > 1 {
		return fmt.Errorf("%s is ambiguous: it matches %s; use KIND/NAME and --namespace", r, strings.Join(names, " or "))
	}
	return nil
}

// AccountOf returns the service account in "ns/NAMESPACE/sa/NAME", the end of a SPIFFE ID.
func AccountOf(path string) verdict.Object {
	namespace, name, _ := strings.Cut(strings.TrimPrefix(path, "ns/"), "/sa/")
	return verdict.Object{APIVersion: "v1", Kind: "ServiceAccount", Namespace: namespace, Name: name}
}
