package audit

import (
	"cmp"
	"context"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Plan says what restarting would change, in a safe order.
type Plan struct {
	// WithoutServers says that no more comes than a policy can do.
	WithoutServers bool   `json:"withoutServers,omitempty"`
	Steps          []Step `json:"steps"`
	// Left is what somebody asked for, and no restart brings.
	Left []verdict.Skip `json:"left"`
	// Blocked are workloads that must not be restarted. They have no step.
	Blocked []BlockedWorkload `json:"blocked"`
	// Unknown lists what could not be compared, and why.
	Unknown []string `json:"unknown"`
}

func (p *Plan) addUnknown(what string) {
	if !slices.Contains(p.Unknown, what) {
		p.Unknown = append(p.Unknown, what)
	}
}

// Step is one workload to restart. The next one waits until all pods of this one are
// ready again.
type Step struct {
	Object verdict.Object `json:"object"`
	Runs   []string       `json:"runs"`
	// Pods are those that would change, in the order in which they are restarted.
	Pods []string `json:"pods"`
	// Changes are what would change in them.
	Changes []verdict.Change `json:"changes"`
	// AtInjection is what may change besides: that is decided once a pod has Istio's proxy,
	// which no template has.
	AtInjection []verdict.Skip `json:"atInjection"`
	// Commands restart the workload, and wait; Back undoes the step.
	Commands []string `json:"commands"`
	Back     []string `json:"back"`

	rank int
}

// planned are the kinds whose pods are restarted by a change of their template.
var planned = []schema.GroupVersionKind{
	appsv1.SchemeGroupVersion.WithKind("StatefulSet"),
	appsv1.SchemeGroupVersion.WithKind("Deployment"),
	appsv1.SchemeGroupVersion.WithKind("DaemonSet"),
}

// rank orders roles: who is needed by others comes first, so that nobody starts
// against something that is about to restart.
var rank = map[catalogue.Role]int{catalogue.ZooKeeper: 0, catalogue.Controller: 1, catalogue.Broker: 2}

// planner holds the state of one MakePlan.
type planner struct {
	cluster   *Cluster
	settings  settings.Settings
	around    surroundings.Surroundings
	review    *pipeline.Pipeline
	catalogue workload.Recogniser
	plan      *Plan
	// running are the pods with a recognised process, and compared those of them that have a template.
	running  []*workload.Workload
	compared map[*workload.Workload]bool
}

// MakePlan compares running pods with what Sluice would make of their templates.
func MakePlan(ctx context.Context, c *Cluster, s settings.Settings) (*Plan, error) {
	blocked, err := FindBlocked(ctx, c, s)
	if err != nil {
		return nil, err
	}
	plan := &Plan{WithoutServers: c.WithoutServers(), Steps: []Step{}, Left: []verdict.Skip{}, Blocked: blocked, Unknown: []string{}}
	if c.webhook.unread != nil {
		plan.addUnknown(c.webhook.unread.Error())
	}
	s = c.effective(s)
	around := surroundings.WithSettings(c, s.Mesh)
	p := &planner{
		cluster: c, settings: s, around: around, review: pipeline.New(s, around), catalogue: workload.By(s.Catalogue()), plan: plan,
		compared: map[*workload.Workload]bool{},
	}
	err = c.eachPod(ctx, func(raw []byte) error {
		root, err := document.ParseJSON(raw)
		if err != nil || gone(root) {
			return err
		}
		if w := p.catalogue.Recognise(ctx, root, "", around); w != nil {
			p.running = append(p.running, w)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	if err := c.eachTemplate(ctx, func(root *document.Node) error { return p.addTemplate(ctx, root) }); err != nil {
		return nil, err
	}
	for _, pod := range p.running {
		if !p.compared[pod] && isServer(pod) {
			plan.addUnknown(workload.OwnerOf(pod.Root).String() + " has no pod template that plan can read; sluice audit shows its pods")
		}
	}
	slices.SortFunc(plan.Steps, func(a, b Step) int {
		return cmp.Or(cmp.Compare(a.Object.Namespace, b.Object.Namespace), cmp.Compare(a.rank, b.rank), cmp.Compare(a.Object.Name, b.Object.Name))
	})
	return plan, nil
}

// skipped returns the skips with reasons of a kind.
func skipped(all []verdict.Skip, kind func(verdict.Code) bool) (some []verdict.Skip) {
	for _, skip := range all {
		if kind(skip.Reason) {
			some = append(some, skip)
		}
	}
	return some
}

func rankOf(w *workload.Workload) int {
	first := len(rank)
	for _, process := range w.Processes {
		if place, ok := rank[process.Role]; ok {
			first = min(first, place)
		}
	}
	return first
}
