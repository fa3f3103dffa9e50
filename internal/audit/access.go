package audit

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/sluice-dev/sluice/internal/acl/teamstatus"
	"github.com/sluice-dev/sluice/internal/kube/fallback"
	"github.com/sluice-dev/sluice/verdict"
)

const (
	incomplete        verdict.Code = "audit/incomplete"
	bindingNotApplied verdict.Code = "audit/binding-not-applied"
)

// checkStatus reports the bindings in the named namespaces that sluice acl status does not show as applied.
func (r *Report) checkStatus(ctx context.Context, c *Cluster) {
	for _, namespace := range c.names.Namespaces {
		status, err := teamstatus.Read(ctx, c.reader, namespace)
		if err != nil {
			r.Problems = append(r.Problems, Problem{incomplete, verdict.Info, err.Error()})
			continue
		}
		for _, row := range status.Review(nil, nil, time.Now()) {
			severity := verdict.Info
			if row.Failed || row.State == teamstatus.Unknown {
				severity = verdict.Warning
			}
			if row.State != teamstatus.Applied {
				r.Problems = append(r.Problems, Problem{bindingNotApplied, severity, fmt.Sprintf("RoleBinding %q is %s on Kafka cluster %s", namespace+"/"+row.Name, row.State, row.Cluster)})
			}
		}
	}
}

// reportForbidden names the permissions without which an audit of some namespaces is incomplete.
func (r *Report) reportForbidden(ctx context.Context) {
	var names []string
	for _, resource := range fallback.Of(ctx).Forbidden() {
		name, _, _ := strings.Cut(resource, ".")
		names = append(names, name)
	}
	if len(names) > 0 {
		r.Problems = append(r.Problems, Problem{incomplete, verdict.Info,
			"results that depend on other namespaces are unknown; ask for permission to list these in all namespaces: " + strings.Join(slices.Compact(names), ", ")})
	}
}
