package audit

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/drift"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

const podsReplaced verdict.Code = "audit/pods-replaced"

// checkApplied reports a pod that differs from its operator's record of it.
func (p *Pod) checkApplied(w *workload.Workload) {
	owner := w.MadeBy()
	if owner == nil {
		return
	}
	switch field, err := drift.Changed(w.Root); {
	case err != nil:
		p.Problems = append(p.Problems, Problem{verdict.AuditOperatorUnknown, verdict.Info, err.Error()})
	case field != "":
		p.Problems = append(p.Problems, Problem{podsReplaced, verdict.Error, fmt.Sprintf(
			"%s was changed after %s set it, so %[2]s replaces the pod, and does so forever if a webhook makes that change", field, owner.Operator)})
	}
}

// checkReplacements reports the nodes that their operator creates again and again.
func (r *Report) checkReplacements(ctx context.Context, c *Cluster, nodes *drift.Nodes) {
	for _, namespace := range nodes.Namespaces() {
		err := c.each(ctx, corev1.SchemeGroupVersion.WithKind("Event"), namespace, withJSON(func(raw []byte) error {
			event, err := document.ParseJSON(raw)
			if err == nil {
				nodes.Count(event, r.Time)
			}
			return err
		}), client.MatchingFields{"reason": drift.EventReason})
		if err != nil {
			r.Problems = append(r.Problems, Problem{verdict.AuditOperatorUnknown, verdict.Info, fmt.Sprintf(
				"cannot tell whether an operator keeps replacing pods in namespace %s: %v", namespace, err)})
		}
	}
	for _, node := range nodes.Looping(r.Time) {
		r.addProblem(verdict.Object{APIVersion: "v1", Kind: "Pod", Namespace: node.Namespace, Name: node.Name}, Problem{podsReplaced, verdict.Warning, fmt.Sprintf(
			"%s created pod %s/%s %d times in %d minutes", node.Operator, node.Namespace, node.Name, node.Pods(), drift.Window/time.Minute)})
	}
}
