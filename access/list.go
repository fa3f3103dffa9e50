package access

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/sluice-dev/sluice/internal/files/input"
)

// The output of kafka-acls.sh --list has a heading and ACL entries for each resource. Older
// versions use a different format, and the oldest have no pattern types.
var (
	heading    = regexp.MustCompile("^Current ACLs for resource `ResourcePattern\\(resourceType=(\\w+), name=(.*), patternType=(\\w+)\\)`:?$")
	oldHeading = regexp.MustCompile("^Current ACLs for resource `(\\w+):(?:(LITERAL|PREFIXED):)?(.*)`:?$")
	entry      = regexp.MustCompile(`^\(principal=(.*), host=([^,]*), operation=(\w+), permissionType=(\w+)\)$`)
	oldEntry   = regexp.MustCompile(`^(.*) has (Allow|Deny) permission for operations: (\w+) from hosts: ([^\s,]+)$`)
)

// listStarts holds line prefixes that occur only in such a listing.
var listStarts = []string{"Current ACLs for resource ", onePrincipal}

// onePrincipal starts a listing made with --principal.
const onePrincipal = "ACLs for principal "

// rpkFilters is the title of the section that rpk prints for a filtered or failed request.
const rpkFilters = "FILTERS"

// IsList reports whether text is a listing that ReadList reads.
func IsList(text string) bool {
	text = input.TrimMark(text)
	for _, start := range listStarts {
		if strings.HasPrefix(text, start) || strings.Contains(text, "\n"+start) {
			return true
		}
	}
	return tableOf(firstLine(text)) != nil || isJSONList(text)
}

// maxHeader is longer than the header of any table of ACLs.
const maxHeader = 4096

func firstLine(text string) string {
	text = strings.TrimSpace(text)
	line, _, _ := strings.Cut(text[:min(len(text), maxHeader)], "\n")
	return strings.TrimSpace(line)
}

// maxListErrors limits the reported errors, since every line of an unrelated file would be one.
const maxListErrors = 5

// ReadList parses the output of kafka-acls.sh --list, the table or JSON of rpk and the confluent CLI,
// or the CSV of kafka-security-manager; name is the file name for errors. An unrecognized line is an
// error, because it might be a Deny ACL.
func ReadList(name, text string) ([]Binding, error) {
	text = input.TrimMark(text)
	switch {
	case isJSONList(text):
		return readJSONList(name, text)
	case firstLine(text) == rpkFilters:
		return nil, fmt.Errorf("%s: %w", name, errFiltered)
	}
	var all []Binding
	var errs []error
	reader := listReader{table: tableOf(firstLine(text))}
	number := 0
	for line := range strings.Lines(text) {
		number++
		if line = strings.TrimSpace(line); line == "" {
			continue
		}
		switch b, ok, err := reader.read(line); {
		case err != nil:
			if errs = append(errs, fmt.Errorf("%s:%d: %w", name, number, err)); len(errs) == maxListErrors {
				return nil, errors.Join(errs...)
			}
		case ok:
			all = append(all, b)
		}
	}
	if errs == nil && reader.bare {
		errs = append(errs, fmt.Errorf("%s:%d: %w", name, number, errBareHeading))
	}
	if errs != nil {
		return nil, errors.Join(errs...)
	}
	return all, nil
}

var errBareHeading = errors.New("a resource has no ACL entries, so the listing is truncated or filtered; pass the complete output")

// listReader holds the state between the lines of a listing.
type listReader struct {
	// table is nil for the output of kafka-acls.sh.
	table *table
	// at is the current resource, and bare is true until it has an entry.
	at            *Pattern
	bare, started bool
	// failed is true after an error before the first resource.
	failed bool
}

// read parses a line. ok is true if it is an ACL.
func (r *listReader) read(line string) (b Binding, ok bool, err error) {
	first := !r.started
	r.started = true
	if r.table != nil {
		if first {
			return b, false, nil
		}
		return r.table.read(line)
	}
	pattern, isHeading, err := readHeading(line)
	switch {
	case isHeading:
		if err == nil && r.bare {
			err = errBareHeading
		}
		r.at, r.bare = &pattern, true
	case err == nil && (r.at != nil || !r.failed): // do not report every line of an unrelated file
		b, err = readEntry(line, r.at)
		ok, r.bare = err == nil, false
	}
	r.failed = r.failed || err != nil
	return b, ok, err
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
