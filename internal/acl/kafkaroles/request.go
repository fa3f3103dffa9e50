package kafkaroles

import (
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
)

// Request is an ACL that a RoleBinding asks for on a name that another namespace owns. It grants nothing.
type Request struct {
	ACL access.Binding
	// Account is a service account in the binding's namespace. A request for any other subject would
	// show the requester what that subject has been granted.
	Account string
	Owner   string
	// Approved is true if other bindings grant it.
	Approved bool

	role *Object
	at   *document.Node
}

// RequestError is the cause of a Problem for requests that their owner has not approved.
type RequestError struct {
	Namespace, Owner string
	ACLs             []access.Binding
}

func (e *RequestError) Error() string {
	return fmt.Sprintf("namespace %s may not grant %s, which belongs to namespace %s, so this is a request; its administrators can approve it with the command that sluice acl status -n %[3]s shows",
		e.Namespace, summarize(e.ACLs), e.Owner)
}

// Allows reports whether an index allows all that an ACL does.
func Allows(index *access.Index, b access.Binding) bool {
	for operation := range operationsOf(b).Each() {
		if decision := index.Answer(access.Requester{Principal: b.Principal}, access.Requirement{Operation: operation, Pattern: b.Pattern}); !decision.Allowed {
			return false
		}
	}
	return true
}

// request records what one subject of a binding asks for.
func (r *resolver) request(binding *Binding, subject Subject, principal string, wanted []Request, outcome *Outcome) {
	namespace, account, isAccount := subject.Account()
	for _, one := range wanted {
		if !isAccount || namespace != "" && namespace != binding.Namespace {
			outcome.report(NotDelegated, fmt.Errorf("namespace %s may not grant %s, which belongs to namespace %s, and can request it only for its own service accounts",
				binding.Namespace, one.ACL.Pattern, one.Owner), &binding.Object, subject.At)
			return
		}
		one.ACL.Principal, one.Account = principal, account
		outcome.Requests = append(outcome.Requests, one)
	}
}

// settle marks the requests that the outcomes grant, and reports the others.
func settle(outcomes []*Outcome) {
	if !slices.ContainsFunc(outcomes, func(o *Outcome) bool { return len(o.Requests) > 0 }) {
		return
	}
	all := &Result{Outcomes: outcomes}
	index := access.New(append(all.ACLs(), restapi.Index(all.REST()).Bindings()...), access.Config{}).WithPartitionACLs()
	for _, outcome := range outcomes {
		open := map[string]*RequestError{}
		for i := range outcome.Requests {
			one := &outcome.Requests[i]
			if one.Approved = Allows(index, one.ACL); one.Approved {
				continue
			}
			if open[one.Owner] == nil {
				open[one.Owner] = &RequestError{Namespace: outcome.Object.Namespace, Owner: one.Owner}
				outcome.report(NotDelegated, open[one.Owner], one.role, one.at)
			}
			open[one.Owner].ACLs = append(open[one.Owner].ACLs, one.ACL)
		}
	}
}
