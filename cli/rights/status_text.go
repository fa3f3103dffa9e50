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

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/acl/teamstatus"
	"github.com/sluice-dev/sluice/internal/cli/app"
)

func (s *statusOptions) write(result *teamstatus.Report) error {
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
	for _, name := range slices.Sorted(maps.Keys(result.Access)) {
		s.describeAccess(&out, name, result.Access[name])
	}
	s.describeRequests(&out, result)
	_, err := io.WriteString(s.Stdout, out.String())
	return err
}

// describeAccess lists the permissions on the namespace's names in one Kafka cluster.
func (s *statusOptions) describeAccess(out *strings.Builder, cluster string, all []teamstatus.Grants) {
	if len(all) == 0 {
		fmt.Fprintf(out, "\nOn Kafka cluster %s, no ACL applies to the names of %s.\n", printable(cluster), s.Namespace)
		return
	}
	fmt.Fprintf(out, "\nAccess to the names of %s on Kafka cluster %s, apart from super users:\n", s.Namespace, printable(cluster))
	for _, one := range all {
		if one.Namespace == "" {
			out.WriteString("  from no current RoleBinding:\n")
		} else {
			fmt.Fprintf(out, "  from namespace %s:\n", printable(one.Namespace))
		}
		for _, b := range access.Merge(slices.SortedFunc(slices.Values(teamstatus.Bindings(one.ACLs)), access.Binding.Compare)) {
			fmt.Fprintf(out, "    %s\n", printable(b.String()))
		}
		if one.Omitted > 0 {
			fmt.Fprintf(out, "    and %d more, which do not fit in the status\n", one.Omitted)
		}
	}
}

func (s *statusOptions) describeRequests(out *strings.Builder, result *teamstatus.Report) {
	for i := range result.Requests {
		request := &result.Requests[i]
		fmt.Fprintf(out, "\nRoleBinding %s requests on Kafka cluster %s:\n", printable(request.Namespace+"/"+request.Binding), printable(request.Cluster))
		for _, line := range request.Describe() {
			fmt.Fprintf(out, "  %s\n", printable(line))
		}
		if identity.IsAccount(request.ID) { // so it needs no quotes, even in an edited status
			fmt.Fprintf(out, "  to approve: sluice acl grant --request %s -n %s | kubectl apply -f -\n", request.ID, s.Namespace)
			fmt.Fprintf(out, "  to decline: sluice acl decline %s -n %s | kubectl apply -f -\n", request.ID, s.Namespace)
		}
	}
	if result.MoreRequests > 0 {
		fmt.Fprintf(out, "\nRequests that are shown once these are answered: %d\n", result.MoreRequests)
	}
}

// printable quotes a text that could forge a line or control the terminal, as a RoleBinding's name can.
func printable(text string) string {
	if strings.ContainsFunc(text, func(r rune) bool { return !strconv.IsPrint(r) }) {
		return strconv.Quote(text)
	}
	return text
}
