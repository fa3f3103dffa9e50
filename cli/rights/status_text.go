package rights

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/cli/app"
)

func (s *statusOptions) write(result *statusResult) error {
	for _, text := range result.Unknown {
		s.Warn(errors.New(printable(text)))
	}
	if s.output == "json" {
		return app.WriteJSON(s.Stdout, result)
	}
	var rows [][]string
	var out strings.Builder
	for _, row := range result.Bindings {
		cells := []string{row.Name, row.Role, row.RoleVersion, row.Cluster, string(row.State)}
		for i := range cells {
			cells[i] = printable(cmp.Or(cells[i], "-"))
		}
		if rows = append(rows, cells); len(row.Reasons) > 0 {
			fmt.Fprintf(&out, "\n%s is %s:\n", cells[0], cells[4])
		}
		for _, reason := range row.Reasons {
			fmt.Fprintf(&out, "  %s\n", printable(reason.Message))
		}
	}
	if len(rows) > 0 {
		if err := s.WriteTable([]string{"ROLEBINDING", "ROLE", "VERSION", "KAFKA", "STATE"}, rows); err != nil {
			return err
		}
	} else if len(result.Unknown) == 0 {
		fmt.Fprintf(&out, "No RoleBinding in namespace %s grants access to Kafka.\n", s.Namespace)
	}
	if result.Revoking > 0 {
		fmt.Fprintf(&out, "\nRevoked ACLs that Kafka still has: %d\n", result.Revoking)
	}
	for _, name := range slices.Sorted(maps.Keys(result.Delegated)) {
		fmt.Fprintf(&out, "\nOn Kafka cluster %s, %s may grant: %s\n", printable(name), s.Namespace, printable(strings.Join(result.Delegated[name], "; ")))
	}
	for i := range result.Requests {
		request := &result.Requests[i]
		fmt.Fprintf(&out, "\nRoleBinding %s requests on Kafka cluster %s:\n", printable(request.Namespace+"/"+request.Binding), printable(request.Cluster))
		for _, line := range request.Describe() {
			fmt.Fprintf(&out, "  %s\n", printable(line))
		}
		if identity.IsAccount(request.ID) { // so it needs no quotes, even in an edited status
			fmt.Fprintf(&out, "  to approve: sluice acl grant --request %s -n %s | kubectl apply -f -\n", request.ID, s.Namespace)
		}
	}
	_, err := io.WriteString(s.Stdout, out.String())
	return err
}

// printable quotes a text that could forge a line or control the terminal, as a RoleBinding's name can.
func printable(text string) string {
	if strings.ContainsFunc(text, func(r rune) bool { return !strconv.IsPrint(r) }) {
		return strconv.Quote(text)
	}
	return text
}
