package rights

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/system/inventory"
)

// The answers of can-i.
const (
	yes = "yes"
	no  = "no"
)

// canIResult is the JSON output of can-i.
type canIResult struct {
	Answer string `json:"answer"`
	// Principal is empty when the broker answers for the calling client, because it does not reveal
	// the principal.
	Principal string   `json:"principal"`
	Because   []reason `json:"because"`
	// Fix lists the ACLs to add or remove so that the answer becomes yes.
	Fix string `json:"fix,omitempty"`
	// Assumptions are clauses that state what a yes takes for granted.
	Assumptions []string `json:"assumptions,omitempty"`
}

// reason is the decision for one operation.
type reason struct {
	Operation string `json:"operation"`
	pattern
	Allowed bool   `json:"allowed"`
	Reason  string `json:"reason"`
	// Partitions lists those that grants allow, if the whole topic is not allowed.
	Partitions []int32 `json:"partitions,omitempty"`
	// need is used for the text output.
	need access.Requirement
}

func reasonFor(need access.Requirement, allowed bool, text string) reason {
	return reason{need.Operation.String(), patternOf(need.Pattern), allowed, text, nil, need}
}

// answer evaluates a request for a principal. If the result depends on the client address, it uses
// --host, or the sidecar's address for brokers behind a sidecar.
func (q *canIOptions) answer(all *inventory.Set, principal string, request access.Request) (canIResult, error) {
	index, who := all.Index(), access.Requester{Principal: principal, Host: q.host}
	if other := index.DecidingHost(principal, request); other != "" && q.host == "" {
		if !all.Proxied {
			return canIResult{}, fmt.Errorf("the answer for %s depends on the client address, because ACLs treat %s differently; specify the address with --host", principal, other)
		}
		who.Host = pods.ProxyAddress
	}
	result := canIResult{Answer: yes, Principal: who.Principal}
	checks := index.Checks(who, request)
	for _, check := range checks {
		if !check.Allowed {
			result.Answer = no
		}
		result.Because = append(result.Because, reasonFor(check.Requirement, check.Allowed, explainCheck(index, who, check)))
	}
	if err := q.qualify(&result, all, index, request, checks); err != nil {
		return canIResult{}, err
	}
	if result.Answer == yes {
		result.Assumptions = all.Assumptions(func(other *access.Index) bool { return access.Allowed(other.Checks(who, request)) })
	}
	switch {
	case result.Answer == no:
		result.Fix = q.remedy(all, index.WithPartitionACLs(), who, request)
	case !request.Client && lacksDescribe(index, who, request.Needs[0]):
		q.Warn(fmt.Errorf("an ACL denies Describe on %s, so ordinary clients fail before they send this request", request.Needs[0].Pattern))
	}
	return result, nil
}

// remedy returns the fix for a denied request, which is a Role wherever Roles are in use.
func (q *canIOptions) remedy(all *inventory.Set, index *access.Index, who access.Requester, request access.Request) string {
	if !q.selected().UsesRoles(all) {
		return all.Remedy(index, who, request, nil)
	}
	if who.Principal == access.Anonymous && q.as != "" {
		return "give the client an identity; a Role for " + access.Anonymous + " would admit every client that does not authenticate"
	}
	team := ""
	if all.Hidden != nil && !slices.ContainsFunc(request.Needs, func(need access.Requirement) bool { return !kafkaroles.Delegable(need.Resource) }) {
		team = all.Inventory.Limited.Namespace
	}
	place, err := q.selected().PlaceRole(all, who.Principal, q.account, team)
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

func (q *canIOptions) write(result canIResult) error {
	if q.output == "json" {
		return app.WriteJSON(q.Stdout, result)
	}
	style := q.OutputStyle()
	lead := style.Good(result.Answer + ":")
	if result.Answer == no {
		lead = style.Bad(result.Answer + ":")
	}
	if _, err := fmt.Fprintf(q.Stdout, "%s %s\n", lead, cmp.Or(result.Principal, "this client")); err != nil {
		return err
	}
	rows := make([][]string, len(result.Because))
	for i, one := range result.Because {
		mark := " ok"
		if !one.Allowed {
			mark = " NO"
		}
		rows[i] = []string{mark, one.need.String(), one.Reason}
	}
	if err := q.WriteTable(nil, rows); err != nil {
		return err
	}
	_, err := io.WriteString(q.Stdout, app.Notes(result.Assumptions, result.Fix))
	return err
}
