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

// answered is the JSON of can-i.
type answered struct {
	Answer string `json:"answer"`
	// Principal is empty for the client itself, to which brokers do not tell it.
	Principal string   `json:"principal"`
	Because   []reason `json:"because"`
	// Fix is what to add, and what to take away, so that the answer becomes yes.
	Fix string `json:"fix,omitempty"`
}

// reason is the answer for one operation.
type reason struct {
	Operation string `json:"operation"`
	pattern
	Allowed bool   `json:"allowed"`
	Reason  string `json:"reason"`
	// need is the same for people.
	need access.Requirement
}

func reasonFor(need access.Requirement, allowed bool, text string) reason {
	return reason{need.Operation.String(), patternOf(need.Pattern), allowed, text, need}
}

// answer decides for the address that is given, or from which brokers behind a proxy see everybody come.
func (q *asking) answer(all *granted, principal string, needs []access.Requirement) (answered, error) {
	index, who := all.index(), access.Requester{Principal: principal, Host: q.host}
	if other := index.Elsewhere(principal, needs); other != "" && q.host == "" {
		if !all.proxied {
			return answered{}, fmt.Errorf("the answer depends on where %s comes from, since from %s it is another one than from elsewhere: say the address with --host", principal, other)
		}
		who.Host = pods.ProxyAddress
	}
	said := answered{Answer: yes, Principal: who.Principal}
	for _, need := range needs {
		decision := index.Answer(who, need)
		if !decision.Allowed {
			said.Answer = no
		}
		text := why(decision)
		if decision.By != nil && decision.By.Host != access.Anywhere {
			text += ", from " + decision.By.Host
		}
		said.Because = append(said.Because, reasonFor(need, decision.Allowed, text))
	}
	if said.Answer == no {
		said.Fix = all.remedy(index, who, needs)
	}
	return said, nil
}

// why says in a few words what decides.
func why(decision access.Decision) string {
	switch by := decision.By; {
	case decision.Why == access.SuperUser:
		return "super user"
	case by == nil && decision.Allowed:
		return "nobody has an ACL on it"
	case by == nil:
		return "no ACL"
	case by.Deny:
		return "denied: " + what(by)
	default:
		return what(by)
	}
}

// what says of what an ACL speaks.
func what(by *access.Binding) string {
	text := fmt.Sprintf("name %q", by.Name)
	if by.Prefixed {
		text = fmt.Sprintf("prefix %q", by.Name)
	} else if by.Name == access.Anything {
		text = by.Pattern.String()
	}
	if by.Principal == access.Everybody {
		text += ", for everybody"
	}
	return text
}

func (q *asking) write(said answered) error {
	if q.output == "json" {
		return app.WriteJSON(q.Stdout, said)
	}
	style := q.OutputStyle()
	lead := style.Good(said.Answer + ":")
	if said.Answer == no {
		lead = style.Bad(said.Answer + ":")
	}
	if _, err := fmt.Fprintf(q.Stdout, "%s %s\n", lead, cmp.Or(said.Principal, "this client")); err != nil {
		return err
	}
	rows := make([][]string, len(said.Because))
	for i, one := range said.Because {
		mark := " ok"
		if !one.Allowed {
			mark = " NO"
		}
		rows[i] = []string{mark, one.need.String(), one.Reason}
	}
	if err := q.WriteTable(nil, rows); err != nil {
		return err
	}
	if said.Fix == "" {
		return nil
	}
	_, err := fmt.Fprintf(q.Stdout, "fix: %s\n", said.Fix)
	return err
}

// remedy says how somebody gets what he needs, in the form in which his ACLs are written.
func (g *granted) remedy(index *access.Index, who access.Requester, needs []access.Requirement) string {
	add, remove := index.Remedy(who, needs)
	var steps, lines []string
	for _, b := range remove {
		steps, lines = g.step(steps, lines, b, "remove", "take away what denies it", func(o *objects.ACLSource) bool { return slices.Contains(o.ACLs, b) })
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

// step adds a line to a remedy, and where it belongs: into the KafkaUser of Strimzi's, which would
// undo what anybody else changes, or into a shell.
func (g *granted) step(steps, lines []string, b access.Binding, verb, does string, writes func(*objects.ACLSource) bool) (where, what []string) {
	if i := slices.IndexFunc(g.objects, writes); i >= 0 && strings.HasPrefix(g.objects[i].Object.APIVersion, "kafka.strimzi.io/") {
		if rule, err := access.UserRule(b); err == nil {
			return append(steps, fmt.Sprintf("in %s, %s", g.objects[i].Object, does)), append(lines, rule)
		}
	}
	command, err := access.Command(b, verb)
	if err != nil {
		command = "# " + err.Error()
	}
	return append(steps, does+", by"), append(lines, command)
}
