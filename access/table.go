package access

import (
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// BindingText is an ACL as tools print it. Types and operations may be in any common spelling.
type BindingText struct{ Principal, Host, Resource, Name, Pattern, Operation, Permission string }

// Parse converts the text to a valid Binding.
func (t BindingText) Parse() (b Binding, err error) {
	b.Principal, b.Host, b.Name = t.Principal, t.Host, t.Name
	if b.Resource, err = ResourceNamed(t.Resource); err != nil {
		return b, err
	}
	if b.Operation, err = OperationNamed(t.Operation); err != nil {
		return b, err
	}
	if b.Prefixed = strings.EqualFold(t.Pattern, "prefixed"); !b.Prefixed && !strings.EqualFold(t.Pattern, "literal") {
		return b, fmt.Errorf("unknown pattern type %q", t.Pattern)
	}
	if b.Deny = strings.EqualFold(t.Permission, "deny"); !b.Deny && !strings.EqualFold(t.Permission, "allow") {
		return b, fmt.Errorf("unknown permission type %q", t.Permission)
	}
	return b, b.Validate()
}

// The columns of a table of ACLs.
const (
	principalColumn  = "principal"
	hostColumn       = "host"
	resourceColumn   = "resourcetype"
	nameColumn       = "resourcename"
	patternColumn    = "patterntype"
	operationColumn  = "operation"
	permissionColumn = "permission"
	errorColumn      = "error"
)

// columnAliases maps the other headings of rpk, the confluent CLI and kafka-security-manager to columns.
var columnAliases = map[string]string{
	"kafkaprincipal": principalColumn, "serviceaccountid": principalColumn, "resource": resourceColumn, "name": nameColumn,
	"resourcepatterntype": patternColumn, "type": patternColumn, "permissiontype": permissionColumn,
}

var headingNoise = strings.NewReplacer(" ", "", "-", "", "_", "")

func columnOf(heading string) string {
	column := strings.ToLower(headingNoise.Replace(heading))
	if alias, ok := columnAliases[column]; ok {
		return alias
	}
	return column
}

// table is the layout of a listing with one ACL per line.
type table struct {
	columns []string
	split   func(line string) ([]string, error)
}

// columnGap separates rpk's columns. A principal or group may contain single spaces.
var columnGap = regexp.MustCompile(`\s{2,}|\t`)

// tableOf returns the table that starts with a line, or nil if that is not a header.
func tableOf(header string) *table {
	t := &table{split: func(line string) ([]string, error) { return columnGap.Split(line, -1), nil }}
	switch {
	case strings.Contains(header, "|"):
		t.split = func(line string) ([]string, error) { return strings.Split(line, "|"), nil }
	case strings.Contains(header, ","):
		t.split = func(line string) ([]string, error) { return csv.NewReader(strings.NewReader(line)).Read() }
	}
	headings, _ := t.split(header)
	for _, heading := range headings {
		t.columns = append(t.columns, columnOf(heading))
	}
	for _, required := range []string{principalColumn, resourceColumn, nameColumn, operationColumn, permissionColumn} {
		if !slices.Contains(t.columns, required) {
			return nil
		}
	}
	return t
}

// read parses a row. ok is false for the rule below the header.
func (t *table) read(line string) (b Binding, ok bool, err error) {
	if strings.Trim(line, "+-") == "" {
		return b, false, nil
	}
	cells, err := t.split(line)
	if err != nil {
		return b, false, err
	}
	if len(cells) == len(t.columns)-1 && t.columns[len(cells)] == errorColumn {
		cells = append(cells, "")
	}
	if len(cells) != len(t.columns) {
		return b, false, fmt.Errorf("this row has %d columns instead of %d; it cannot be skipped because it might be a Deny ACL", len(cells), len(t.columns))
	}
	row := map[string]string{}
	for i, cell := range cells {
		row[t.columns[i]] = strings.TrimSpace(cell)
	}
	if err := t.checkDefaults(row); err != nil {
		return b, false, err
	}
	b, err = bindingOfRow(row)
	return b, err == nil, err
}

var knownColumns = []string{
	"", principalColumn, hostColumn, resourceColumn, nameColumn, patternColumn, operationColumn, permissionColumn, errorColumn,
}

// checkDefaults returns an error if a column that has a default is missing, and may be one with an
// unknown heading.
func (t *table) checkDefaults(row map[string]string) error {
	unknown := slices.IndexFunc(t.columns, func(column string) bool { return !slices.Contains(knownColumns, column) })
	for _, column := range []string{hostColumn, patternColumn} {
		if _, has := row[column]; !has && unknown >= 0 {
			return fmt.Errorf("the table has the unknown column %.40q and no column %s; rename or remove it", t.columns[unknown], column)
		}
	}
	return nil
}

func bindingOfRow(row map[string]string) (Binding, error) {
	if row[errorColumn] != "" {
		return Binding{}, fmt.Errorf("the tool reported an error for this ACL: %.80s", row[errorColumn])
	}
	// Confluent Cloud has no hosts, and kafka-security-manager had no pattern types before Kafka 2.0.
	for column, otherwise := range map[string]string{hostColumn: Anywhere, patternColumn: "literal"} {
		if _, ok := row[column]; !ok {
			row[column] = otherwise
		}
	}
	return BindingText{
		Principal: row[principalColumn], Host: row[hostColumn], Resource: row[resourceColumn], Name: row[nameColumn],
		Pattern: row[patternColumn], Operation: row[operationColumn], Permission: row[permissionColumn],
	}.Parse()
}

// jsonStart matches the start of the JSON output of the confluent CLI, an array, or of rpk.
var jsonStart = regexp.MustCompile(`^\s*(\[\s*\{\s*"(host|principal|operation|permission)"|\{\s*"(matches|filters)"\s*:)`)

func isJSONList(text string) bool {
	return jsonStart.MatchString(text[:min(len(text), 256)]) && strings.Contains(text, `"resource_type"`)
}

var errFiltered = errors.New("this listing has filters or a failed request, and may omit ACLs; list all ACLs without options")

func readJSONList(name, text string) ([]Binding, error) {
	var listing struct {
		Filters []json.RawMessage   `json:"filters"`
		Matches []map[string]string `json:"matches"`
	}
	var into any = &listing
	if strings.HasPrefix(strings.TrimSpace(text), "[") {
		into = &listing.Matches
	}
	if err := json.Unmarshal([]byte(text), into); err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	if len(listing.Filters) > 0 {
		return nil, fmt.Errorf("%s: %w", name, errFiltered)
	}
	all := make([]Binding, len(listing.Matches))
	for i, item := range listing.Matches {
		row := map[string]string{}
		for key, value := range item {
			row[columnOf(key)] = value
		}
		var err error
		if all[i], err = bindingOfRow(row); err != nil {
			return nil, fmt.Errorf("%s: item %d: %w", name, i+1, err)
		}
	}
	return all, nil
}
