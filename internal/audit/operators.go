package audit

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/internal/ops/health"
	"github.com/sluice-dev/sluice/internal/system"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Resource is an object other than a Kafka or ZooKeeper pod, such as a RoleBinding, with its findings.
type Resource struct {
	Object   verdict.Object    `json:"object"`
	Findings []verdict.Finding `json:"findings"`
}

// operatedKinds are the resources that the rules about operators read.
var operatedKinds = []surroundings.Kind{
	surroundings.StrimziKafka, surroundings.StrimziNodePool, surroundings.StrimziConnect, surroundings.StrimziMirrorMaker,
	surroundings.KoperatorCluster, surroundings.PravegaCluster, operators.ConfluentKafka,
}

// covers reports whether a namespace is audited.
func (c *Cluster) covers(namespace string) bool {
	return len(c.names.Namespaces) == 0 || slices.Contains(c.names.Namespaces, namespace)
}

// operatorsElsewhere returns the operators' pods outside the audited namespaces.
// If they cannot be listed, the operator is reported as unknown.
func (c *Cluster) operatorsElsewhere(ctx context.Context) (all []surroundings.Object) {
	if len(c.names.Namespaces) == 0 {
		return nil
	}
	for _, selector := range operator.ManagerLabels {
		_ = c.each(ctx, corev1.SchemeGroupVersion.WithKind("Pod"), metav1.NamespaceAll, withJSON(func(raw []byte) error {
			root, err := document.ParseJSON(raw)
			if err == nil && !system.IsTerminated(root) && !c.covers(workload.Identify(root).Namespace) {
				all = append(all, surroundings.Object{Root: c.moved.Restart(ctx, root, "")})
			}
			return err
		}), client.MatchingLabels(selector))
	}
	return all
}

// checkOperators runs the rules on the operators' pods, and on their resources for Kafka and MirrorMaker 2.
func (r *Report) checkOperators(ctx context.Context, c *Cluster, s settings.Settings, managers []surroundings.Object) error {
	var resources []surroundings.Object
	for _, kind := range operatedKinds {
		found, err := c.ObjectsOf(ctx, kind)
		if err != nil {
			r.Problems = append(r.Problems, Problem{verdict.AuditOperatorUnknown, verdict.Info, err.Error()})
		}
		resources = append(resources, slices.DeleteFunc(found, func(one surroundings.Object) bool { return !c.covers(workload.Identify(one.Root).Namespace) })...)
	}
	if slices.ContainsFunc(resources, func(one surroundings.Object) bool { return operator.ManagesACLs(one.Root) }) {
		r.checkUsers(ctx, c)
	}
	review := c.pipeline(s, surroundings.With(c.operatorState(ctx, s, resources), slices.Concat(managers, resources)...))
	for _, object := range slices.Concat(managers, resources) {
		name, root := workload.Identify(object.Root), object.Root
		switch surroundings.KindOf(root) {
		case surroundings.StrimziKafka, surroundings.StrimziMirrorMaker, surroundings.KoperatorCluster:
		case surroundings.Kind{Name: "Pod"}:
			name, root = workload.OwnerOf(root), asInjected(root)
		default:
			if operator.Unchecked(root) != "" {
				r.addProblem(name, Problem{verdict.AuditOperatorUnknown, verdict.Info,
					fmt.Sprintf("the pods of %s were checked, but the connections of its operator were not traced", name)})
			}
			continue
		}
		if slices.ContainsFunc(r.Resources, func(known Resource) bool { return known.Object == name }) {
			continue // another replica
		}
		result, err := review.Review(ctx, pipeline.Request{Root: root, SkipMutators: true})
		if err != nil {
			return err
		}
		findings := slices.DeleteFunc(result.Verdict.Findings, func(finding verdict.Finding) bool { return r.podsReport(name, finding.Rule) })
		if len(findings) > 0 {
			r.Resources = append(r.Resources, Resource{name, findings})
		}
	}
	return nil
}

// operatorState adds the AuthorizationPolicies to the state if only they can protect the internal ports
// of a Strimzi cluster.
func (c *Cluster) operatorState(ctx context.Context, s settings.Settings, resources []surroundings.Object) surroundings.Surroundings {
	state := c.state(s)
	if !slices.ContainsFunc(resources, func(one surroundings.Object) bool {
		if surroundings.KindOf(one.Root) != surroundings.StrimziKafka {
			return false
		}
		ports, _ := operator.Describe(ctx, one, "", state).Unguarded()
		return len(ports) > 0
	}) {
		return state
	}
	kind := surroundings.AuthorizationPolicy
	all, err := c.ObjectsOf(ctx, kind)
	if err != nil {
		return surroundings.WithGaps(state, map[surroundings.Kind]surroundings.Gap{kind: surroundings.ListGap(kind, errors.Unwrap(err))})
	}
	return surroundings.With(surroundings.WithSettings(c.moved.State(c.snapshot(kind)), s.Mesh), all...)
}

// checkUsers reports the KafkaUsers that show that their User Operator has stopped.
func (r *Report) checkUsers(ctx context.Context, c *Cluster) {
	users, err := c.ObjectsOf(ctx, surroundings.StrimziUser)
	if err != nil {
		r.Problems = append(r.Problems, Problem{verdict.AuditOperatorUnknown, verdict.Info, err.Error()})
	}
	for _, problem := range health.StuckUsers(slices.DeleteFunc(users, func(one surroundings.Object) bool { return !c.covers(workload.Identify(one.Root).Namespace) })) {
		r.Problems = append(r.Problems, Problem(problem))
	}
}

// asInjected disables injection on a copy of a pod that runs without a sidecar. Rules would
// otherwise use the namespace's labels, which may have been added after the pod was created.
func asInjected(pod *document.Node) *document.Node {
	if mesh.FindSidecar(pod).Container != nil {
		return pod
	}
	pod = pod.Copy()
	editor, metadata := document.NewEditor(pod), pod.Get("metadata")
	if metadata.Get("labels") == nil {
		editor.Set(metadata, "labels", document.NewMapping())
	}
	editor.Set(metadata.Get("labels"), mesh.InjectLabel, document.NewString("false"))
	return pod
}

// podsReport reports whether a resource's finding is left to its pods: either they already have it,
// or the rule checks processes, for which the running pods are authoritative.
func (r *Report) podsReport(resource verdict.Object, rule string) bool {
	rules := policies.Rules()
	at := slices.IndexFunc(rules, func(known policies.Rule) bool { return known.ID == rule })
	if at >= 0 && !slices.ContainsFunc(rules[at].Subjects, func(subject facts.Subject) bool {
		return subject == facts.Operator || subject == facts.Mirror || strings.HasPrefix(string(subject), "strimzi-") || strings.HasPrefix(string(subject), "koperator-")
	}) {
		return true
	}
	return slices.ContainsFunc(r.Pods, func(pod Pod) bool {
		return pod.Object.Namespace == resource.Namespace && pod.parent == resource.Name &&
			slices.ContainsFunc(pod.Findings, func(finding verdict.Finding) bool { return finding.Rule == rule })
	})
}

// hasFinding reports whether an operator or a resource already has a finding of a rule.
func (r *Report) hasFinding(object verdict.Object, rule string) bool {
	return slices.ContainsFunc(r.Resources, func(resource Resource) bool {
		return resource.Object == object && slices.ContainsFunc(resource.Findings, func(finding verdict.Finding) bool { return finding.Rule == rule })
	})
}
