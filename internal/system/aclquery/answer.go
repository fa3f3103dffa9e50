package aclquery

import (
	"context"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/system/inventory"
)

// The answers of can-i.
const (
	Yes = "yes"
	No  = "no"
)

// Result is the JSON output of can-i.
type Result struct {
	Answer string `json:"answer"`
	// Principal is empty when the broker answers for the calling client, because it does not reveal
	// the principal.
	Principal string   `json:"principal"`
	Because   []Reason `json:"because"`
	// Fix lists the ACLs to add or remove so that the answer becomes yes.
	Fix string `json:"fix,omitempty"`
	// Assumptions are clauses that state what a yes takes for granted.
	Assumptions []string `json:"assumptions,omitempty"`
}

// Reason is the decision for one operation.
type Reason struct {
	Operation string `json:"operation"`
	Pattern
	Allowed bool   `json:"allowed"`
	Reason  string `json:"reason"`
	// Partitions lists those that grants allow, if the whole topic is not allowed.
	Partitions []int32 `json:"partitions,omitempty"`
	// Need is for the text output.
	Need access.Requirement `json:"-"`
}

// ReasonFor returns the decision for a requirement.
func ReasonFor(need access.Requirement, allowed bool, text string) Reason {
	return Reason{need.Operation.String(), PatternOf(need.Pattern), allowed, text, nil, need}
}

// CanI returns whether the client may make a request, which is empty if its configuration determines it.
func (q *Question) CanI(ctx context.Context, all *inventory.Set, request access.Request) (result Result, err error) {
	principal, err := q.resolvePrincipal(all)
	if err != nil {
		return result, err
	}
	if request, err = q.requestOf(ctx, all.Inventory, request); err != nil {
		return result, err
	}
	if err := q.settleAnswer(all, principal, request); err != nil {
		return result, err
	}
	switch result, err = q.answer(all, principal, request); {
	case err != nil:
	case result.Answer == Yes:
		err = q.rejected
	default:
		q.PrintWarnings(all)
		q.warnOfOwnConnectors(ctx, all, principal, request)
	}
	return result, err
}

// settleAnswer returns an error if the answer of can-i depends on hidden or uncertain ACLs.
func (q *Question) settleAnswer(all *inventory.Set, principal string, request access.Request) error {
	if !all.Decides(request)(principal) {
		return fmt.Errorf("the answer for %s is unknown: %w", principal, all.Hidden)
	}
	who := access.Requester{Principal: principal, Host: q.Host}
	if q.Host == "" && all.Proxied {
		who.Host = pods.ProxyAddress
	}
	return all.Settle(func(variant *inventory.Set) string {
		index := variant.Index()
		return fmt.Sprint(access.Allowed(index.Checks(who, request)), who.Host == "" && index.DecidingHost(principal, request) != "")
	})
}

// answer evaluates a request for a principal. If the result depends on the client address, it uses
// --host, or the sidecar's address for brokers behind a sidecar.
func (q *Question) answer(all *inventory.Set, principal string, request access.Request) (Result, error) {
	index, who := all.Index(), access.Requester{Principal: principal, Host: q.Host}
	if other := index.DecidingHost(principal, request); other != "" && q.Host == "" {
		if !all.Proxied {
			return Result{}, fmt.Errorf("the answer for %s depends on the client address, because ACLs treat %s differently; specify the address with --host", principal, other)
		}
		who.Host = pods.ProxyAddress
	}
	result := Result{Answer: Yes, Principal: who.Principal}
	checks := index.Checks(who, request)
	for _, check := range checks {
		if !check.Allowed {
			result.Answer = No
		}
		result.Because = append(result.Because, ReasonFor(check.Requirement, check.Allowed, explainCheck(index, who, check)))
	}
	if err := q.qualify(&result, all, index, request, checks); err != nil {
		return Result{}, err
	}
	if result.Answer == Yes {
		result.Assumptions = all.Assumptions(func(other *access.Index) bool { return access.Allowed(other.Checks(who, request)) })
	}
	switch {
	case result.Answer == No:
		result.Fix = q.remedy(all, index.WithPartitionACLs(), who, request)
	case !request.Client && lacksDescribe(index, who, request.Needs[0]):
		q.Notify(fmt.Errorf("an ACL denies Describe on %s, so ordinary clients fail before they send this request", request.Needs[0].Pattern))
	}
	return result, nil
}

// remedy returns the fix for a denied request, which is a Role wherever Roles are in use.
func (q *Question) remedy(all *inventory.Set, index *access.Index, who access.Requester, request access.Request) string {
	if !q.UsesRoles(all) {
		return all.Remedy(index, who, request, nil)
	}
	if who.Principal == access.Anonymous && q.As != "" {
		return "give the client an identity; a Role for " + access.Anonymous + " would admit every client that does not authenticate"
	}
	team := ""
	if all.Hidden != nil && !slices.ContainsFunc(request.Needs, func(need access.Requirement) bool { return !kafkaroles.Delegable(need.Resource) }) {
		team = all.Inventory.Limited.Namespace
	}
	place, err := q.PlaceRole(all, who.Principal, q.account, team)
	if err != nil {
		return "grant it with sluice acl grant; " + err.Error()
	}
	return all.Remedy(index, who, request, place)
}

// lacksDescribe reports whether a requester may perform an operation, but not the lookup that
// precedes it.
func lacksDescribe(index *access.Index, who access.Requester, need access.Requirement) bool {
	return index.Answer(who, need).Allowed && !access.Allowed(index.Checks(who, access.Request{Needs: []access.Requirement{need}, Client: true}))
}

// explainCheck describes what decided, with the ACL's host or an ACL that was meant to match.
func explainCheck(index *access.Index, who access.Requester, check access.Check) string {
	text := explainDecision(check.Requirement, check.Decision)
	switch {
	case check.By != nil && check.By.Host != access.Anywhere:
		text += ", from " + check.By.Host
	case check.By == nil && !check.Allowed:
		if near := index.NearMiss(who, check.Requirement); near != nil {
			text += fmt.Sprintf("; in the ACL for the %s, * is not a wildcard", describeACL(near))
		}
	}
	return text
}

// explainDecision returns a short description of what decided.
func explainDecision(need access.Requirement, decision access.Decision) string {
	switch by := decision.By; {
	case decision.Why == access.SuperUser:
		return "super user"
	case decision.Through == access.Cluster && by == nil:
		return "no ACLs on the cluster, which covers all topics" + kraftOnly(need)
	case decision.Through == access.Cluster:
		return need.Operation.String() + " on the cluster" + forAll(by) + kraftOnly(need)
	case decision.Through == access.Topic && by == nil:
		return "Write on topics without ACLs"
	case decision.Through == access.Topic:
		return "Write on " + by.Pattern.String() + forAll(by)
	case by == nil && decision.Allowed:
		return "no ACLs on this resource"
	case by == nil:
		return "no ACL"
	case by.Deny:
		return "denied: " + describeACL(by)
	default:
		return describeACL(by)
	}
}

// kraftOnly qualifies Delete on the cluster, which brokers in ZooKeeper mode do not check.
func kraftOnly(need access.Requirement) string {
	if need.Operation == access.Delete {
		return " (KRaft only)"
	}
	return ""
}

func forAll(by *access.Binding) string {
	if by.Principal == access.Everybody {
		return ", for all principals"
	}
	return ""
}

// describeACL describes the resource pattern of an ACL.
func describeACL(by *access.Binding) string {
	text := fmt.Sprintf("name %q", by.Name)
	if by.Prefixed {
		text = fmt.Sprintf("prefix %q", by.Name)
	} else if by.Name == access.Anything {
		text = by.Pattern.String()
	}
	return text + forAll(by)
}

// Pattern is a resource pattern in JSON output.
type Pattern struct {
	Resource string `json:"resource"`
	Name     string `json:"name"`
	Pattern  string `json:"pattern"`
	// Partition is set if Name is TOPIC#N.
	Partition *int32 `json:"partition,omitempty"`
}

// PatternOf converts a pattern.
func PatternOf(p access.Pattern) Pattern {
	out := Pattern{Resource: p.Resource.Word(), Name: p.Name, Pattern: "literal"}
	if p.Prefixed {
		out.Pattern = "prefixed"
	}
	if partition, ok := p.Partition(); ok {
		out.Partition = &partition.Number
	}
	return out
}
