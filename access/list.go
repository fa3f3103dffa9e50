package access

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
)

// The output of kafka-acls.sh --list has a heading and ACL entries for each resource. Older
// versions use a different format, and the oldest have no pattern types.
var (
	heading    = regexp.MustCompile("^Current ACLs for resource `ResourcePattern\\(resourceType=(\\w+), name=(.*), patternType=(\\w+)\\)`:?$")
	oldHeading = regexp.MustCompile("^Current ACLs for resource `(\\w+):(?:(LITERAL|PREFIXED):)?(.*)`:?$")
	entry      = regexp.MustCompile(`^\(principal=(.*), host=([^,]*), operation=(\w+), permissionType=(\w+)\)$`)
	oldEntry   = regexp.MustCompile(`^(.*) has (Allow|Deny) permission for operations: (\w+) from hosts: (\S+)$`)
)

// listStarts holds line prefixes that occur only in such a listing.
var listStarts = []string{"Current ACLs for resource ", onePrincipal}

// onePrincipal starts a listing made with --principal.
const onePrincipal = "ACLs for principal "

// IsList reports whether text is the output of kafka-acls.sh --list.
func IsList(text string) bool {
	for _, start := range listStarts {
		if strings.HasPrefix(text, start) || strings.Contains(text, "\n"+start) {
			return true
		}
	}
	return false
}

// maxListErrors limits the reported errors, since every line of an unrelated file would be one.
const maxListErrors = 5

// ReadList parses the output of kafka-acls.sh --list; name is the file name for errors. An
// unrecognized line is an error, because it might be a Deny ACL.
func ReadList(name, text string) ([]Binding, error) {
	var all []Binding
	var errs []error
	var at *Pattern
	number := 0
	for line := range strings.Lines(text) {
		number++
		line = strings.TrimSpace(line)
		if line == "" {
			continue
		}
		pattern, isHeading, err := readHeading(line)
		if isHeading {
			at = &pattern
		} else if err == nil && (at != nil || errs == nil) { // do not report the entries of an unparsable heading
			var b Binding
			if b, err = readEntry(line, at); err == nil {
				all = append(all, b)
			}
		}
		if err != nil {
			if errs = append(errs, fmt.Errorf("%s:%d: %w", name, number, err)); len(errs) == maxListErrors {
				break
			}
		}
	}
	if errs != nil {
		return nil, errors.Join(errs...)
	}
	return all, nil
}

func readHeading(line string) (pattern Pattern, isHeading bool, err error) {
	if strings.HasPrefix(line, onePrincipal) {
		return pattern, false, errors.New("this listing covers one principal and omits the ACLs of all others; list all ACLs without --principal")
	}
	var kind, form string
	if h := heading.FindStringSubmatch(line); h != nil {
		kind, pattern.Name, form = h[1], h[2], h[3]
	} else if h := oldHeading.FindStringSubmatch(line); h != nil {
		kind, form, pattern.Name = h[1], h[2], h[3]
	} else {
		return pattern, false, nil
	}
	pattern.Resource, err = ResourceNamed(kind)
	switch form {
	case "PREFIXED":
		pattern.Prefixed = true
	case "LITERAL", "":
	default:
		err = errors.Join(err, fmt.Errorf("unknown pattern type %q", form))
	}
	return pattern, true, err
}

func readEntry(line string, at *Pattern) (b Binding, err error) {
	var operation, permission string
	if e := entry.FindStringSubmatch(line); e != nil {
		b.Principal, b.Host, operation, permission = e[1], e[2], e[3], e[4]
	} else if e := oldEntry.FindStringSubmatch(line); e != nil {
		b.Principal, permission, operation, b.Host = e[1], e[2], e[3], e[4]
	} else {
		return b, fmt.Errorf("%.80q is not valid kafka-acls.sh --list output; it cannot be skipped because it might be a Deny ACL", line)
	}
	if at == nil {
		return b, errors.New("ACL entry before the first resource heading")
	}
	b.Pattern = *at
	switch strings.ToUpper(permission) {
	case "ALLOW":
	case "DENY":
		b.Deny = true
	default:
		return b, fmt.Errorf("unknown permission type %q", permission)
	}
	if b.Operation, err = OperationNamed(operation); err != nil {
		return b, err
	}
	return b, b.Validate()
}

// WriteList formats sorted bindings in the current output format of kafka-acls.sh --list.
func WriteList(bindings []Binding) string {
	var out strings.Builder
	for i, b := range bindings {
		if i == 0 || bindings[i-1].Pattern != b.Pattern {
			form := "LITERAL"
			if b.Prefixed {
				form = "PREFIXED"
			}
			fmt.Fprintf(&out, "%sCurrent ACLs for resource `ResourcePattern(resourceType=%s, name=%s, patternType=%s)`:\n",
				strings.Repeat("\n", min(i, 1)), b.Resource.word("_", strings.ToUpper), b.Name, form)
		}
		permission := "ALLOW"
		if b.Deny {
			permission = "DENY"
		}
		fmt.Fprintf(&out, "\t(principal=%s, host=%s, operation=%s, permissionType=%s)\n", b.Principal, b.Host, strings.ToUpper(split(b.Operation.String(), "_")), permission)
	}
	return out.String()
}
