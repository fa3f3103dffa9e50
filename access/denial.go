package access

import (
	"encoding/json"
	"errors"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Patterns for the lines of the KRaft authorizer, its ZooKeeper-based predecessor, and Sluice's
// broker plugin. Kafka 4 prints an ACL in square brackets.
var (
	decided  = regexp.MustCompile(`^Principal = (.+?) is (Allowed|Denied) [Oo]peration = (\w+) from host = \S+(?: via listener \S+)? on resource = (\w+):(?:(LITERAL|PREFIXED):)?(.*)`)
	nameEnd  = regexp.MustCompile(`^(.*?)(?: for request = (\w+) with |$| \(kafka\.authorizer)`)
	ruleName = regexp.MustCompile(`^\w*`)
	matched  = regexp.MustCompile(`MatchingAcl[(\[]acl=StandardAcl[(\[]resourceType=(\w+), resourceName=(.*), patternType=(\w+), principal=(.*), host=([^,]*), operation=(\w+), permissionType=DENY[)\]]`)
)

// Anonymous is the principal of clients that did not authenticate.
const Anonymous = "User:ANONYMOUS"

// Values of Logged.Rule. RuleFirstUse marks the lines of Sluice's plugin, which does not know the
// reason.
const (
	RuleSuperUser = "SuperUser"
	RuleFirstUse  = "FirstUse"
)

// Logged is a decision in an authorizer's log.
type Logged struct {
	Principal string
	Requirement
	Allowed bool
	// Request is the API as logged, such as Metadata or METADATA. Kafka logs it from version 2.4 on.
	Request string
	// Rule is the reason that a KRaft node logs, such as DefaultAllow or RuleSuperUser.
	Rule string
	// Deny is the Deny ACL that matched, if the line names one.
	Deny *Binding
}

// Errors of ReadLogged.
var (
	ErrNoDecision     = errors.New("the line is no authorizer decision")
	ErrBrokenDecision = errors.New("the authorizer decision is incomplete, or has an unknown operation, resource type or character")
)

// ReadLogged parses a line of an authorizer's log, in plain text or JSON.
func ReadLogged(line string) (Logged, error) {
	if !strings.Contains(line, "Principal ") || !strings.Contains(line, " is Allowed") && !strings.Contains(line, " is Denied") {
		return Logged{}, ErrNoDecision
	}
	found := decided.FindStringSubmatch(message(line))
	if found == nil {
		return Logged{}, ErrBrokenDecision
	}
	rest := nameEnd.FindStringSubmatch(found[6])
	l := Logged{Principal: found[1], Allowed: found[2] == "Allowed", Request: rest[2]}
	var unknown, other error
	l.Operation, unknown = OperationNamed(found[3])
	l.Resource, other = ResourceNamed(found[4])
	l.Name, l.Prefixed = rest[1], found[5] == "PREFIXED"
	if unknown != nil || other != nil || !isText(l.Principal+l.Name) || l.Request == "" && strings.Contains(l.Name, " for request") {
		return Logged{}, ErrBrokenDecision
	}
	_, rule, _ := strings.Cut(found[6][len(rest[0]):], " based on rule ")
	l.Rule = ruleName.FindString(rule)
	if denies := matched.FindStringSubmatch(rule); denies != nil {
		l.Deny = &Binding{Pattern: Pattern{Name: denies[2], Prefixed: denies[3] == "PREFIXED"}, Principal: denies[4], Host: denies[5], Deny: true}
		l.Deny.Resource, unknown = ResourceNamed(denies[1])
		l.Deny.Operation, other = OperationNamed(denies[6])
	}
	// A denial by an ACL that cannot be read must not pass for a missing Allow ACL.
	if unknown != nil || other != nil || !l.Allowed && l.Rule == "MatchingAcl" && (l.Deny == nil || !isText(rule)) {
		return Logged{}, ErrBrokenDecision
	}
	return l, nil
}

func isText(text string) bool {
	return utf8.ValidString(text) && !strings.ContainsFunc(text, func(r rune) bool { return unicode.IsControl(r) || r == utf8.RuneError })
}

// maxWrappers limits how often a message is unquoted. Log collectors wrap JSON lines in JSON.
const maxWrappers = 4

// message returns the authorizer's message and the rest of its line. If the message is in a JSON or
// logfmt string, it decodes that first, and returns "" if it cannot.
func message(line string) string {
	for range maxWrappers {
		at := strings.Index(line, "Principal = ")
		if at < 0 {
			at = max(0, strings.Index(line, `Principal \`))
		}
		quote := openQuote(line[:at])
		if quote < 0 {
			return strings.TrimRight(line[at:], "\r\n")
		}
		if json.NewDecoder(strings.NewReader(line[quote:])).Decode(&line) != nil {
			break
		}
	}
	return ""
}

// openQuote returns the position of a quotation mark that the text does not close, or -1.
func openQuote(text string) int {
	open := -1
	for i := 0; i < len(text); i++ {
		switch {
		case text[i] == '\\':
			i++
		case text[i] == '"' && open < 0:
			open = i
		case text[i] == '"':
			open = -1
		}
	}
	return open
}

// ACL returns the Allow ACL for exactly this decision. ok is false if there is none, because an ACL
// would read the name or principal as a wildcard, or Kafka would reject it.
func (l Logged) ACL() (b Binding, ok bool) {
	b = Binding{Pattern: l.Pattern, Principal: l.Principal, Host: Anywhere, Operation: l.Operation}
	return b, !l.Prefixed && l.Name != Anything && l.Principal != Everybody && l.Operation != All && !b.IsReceipt() && b.Validate() == nil
}

// ReadDenial parses an authorizer log line and returns the missing Allow ACL, or the Deny ACL that
// matched. ok is false for other lines and where an ACL is not the fix: anonymous clients must
// authenticate, and nodes must be super users.
func ReadDenial(line string) (b Binding, ok bool) {
	l, err := ReadLogged(line)
	switch {
	case err != nil || l.Allowed || l.Rule == RuleFirstUse || l.Principal == Anonymous || l.Operation == ClusterAction:
		return b, false
	case l.Deny != nil:
		return *l.Deny, l.Deny.Validate() == nil
	default:
		return l.ACL()
	}
}
