package rights

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/facts/pods"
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
}

// reason is the decision for one operation.
type reason struct {
	Operation string `json:"operation"`
	pattern
	Allowed bool   `json:"allowed"`
	Reason  string `json:"reason"`
	// need is used for the text output.
	need access.Requirement
}

func reasonFor(need access.Requirement, allowed bool, text string) reason {
	return reason{need.Operation.String(), patternOf(need.Pattern), allowed, text, need}
}

// answer evaluates the requirements for a principal. If the result depends on the client address,
// it uses --host, or the sidecar's address for brokers behind a sidecar.
func (q *canIOptions) answer(all *aclSet, principal string, needs []access.Requirement) (canIResult, error) {
	index, who := all.index(), access.Requester{Principal: principal, Host: q.host}
	if other := index.Elsewhere(principal, needs); other != "" && q.host == "" {
		if !all.proxied {
			return canIResult{}, fmt.Errorf("the answer for %s depends on the client address, because ACLs treat %s differently; specify the address with --host", principal, other)
		}
		who.Host = pods.ProxyAddress
	}
	result := canIResult{Answer: yes, Principal: who.Principal}
	for _, need := range needs {
		decision := index.Answer(who, need)
		if !decision.Allowed {
			result.Answer = no
		}
		text := explainDecision(decision)
		if decision.By != nil && decision.By.Host != access.Anywhere {
			text += ", from " + decision.By.Host
		}
		result.Because = append(result.Because, reasonFor(need, decision.Allowed, text))
	}
	if result.Answer == no {
		result.Fix = all.remedy(index, who, needs)
	}
	return result, nil
}

// explainDecision returns a short description of what decided.
func explainDecision(decision access.Decision) string {
	switch by := decision.By; {
	case decision.Why == access.SuperUser:
		return "super user"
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

// describeACL describes the resource pattern of an ACL.
func describeACL(by *access.Binding) string {
	text := fmt.Sprintf("name %q", by.Name)
	if by.Prefixed {
		text = fmt.Sprintf("prefix %q", by.Name)
	} else if by.Name == access.Anything {
		text = by.Pattern.String()
	}
	if by.Principal == access.Everybody {
		text += ", for all principals"
	}
	return text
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
	if result.Fix == "" {
		return nil
	}
	_, err := fmt.Fprintf(q.Stdout, "fix: %s\n", result.Fix)
	return err
}

// remedy returns instructions for granting the requirements, in the form in which the principal's
// ACLs are defined.
func (g *aclSet) remedy(index *access.Index, who access.Requester, needs []access.Requirement) string {
	add, remove := index.Remedy(who, needs)
	var steps, lines []string
	for _, b := range remove {
		steps, lines = g.step(steps, lines, b, "remove", "remove the Deny ACL", func(o *objects.ACLSource) bool { return slices.Contains(o.ACLs, b) })
	}
	for _, b := range access.Merge(add) {
		steps, lines = g.step(steps, lines, b, "add", "add", func(o *objects.ACLSource) bool { return o.Principal == who.Principal })
	}
	var out strings.Builder
	for i, step := range steps {
		if i == 0 || steps[i-1] != step {
			out.WriteString(step + "\n")
		}
		out.WriteString("  " + lines[i] + "\n")
	}
	return strings.TrimSpace(out.String())
}

// step appends one line of a remedy and its heading. A Strimzi KafkaUser gets a rule, because the
// operator would revert any other change. Otherwise the line is a kafka-acls.sh command.
func (g *aclSet) step(steps, lines []string, b access.Binding, verb, action string, writes func(*objects.ACLSource) bool) (where, what []string) {
	if i := slices.IndexFunc(g.objects, writes); i >= 0 && strings.HasPrefix(g.objects[i].Object.APIVersion, "kafka.strimzi.io/") {
		if rule, err := access.UserRule(b); err == nil {
			return append(steps, fmt.Sprintf("in %s, %s", g.objects[i].Object, action)), append(lines, rule)
		}
	}
	command, err := access.Command(b, verb)
	if err != nil {
		command = "# " + err.Error()
	}
	return append(steps, action+" with kafka-acls.sh"), append(lines, command)
}
