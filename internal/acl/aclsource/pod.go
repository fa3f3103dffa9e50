package aclsource

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// podReader runs the kafka-acls calls of a pod in order.
type podReader struct {
	Source
	w     *workload.Workload
	state surroundings.Surroundings
	disk  *script.Disk
	// added holds the ACLs so far. The value explains why one may not be in force, or is nil.
	added map[access.Binding]error
	// parallel holds the ACLs that the regular containers add or remove, which run at the same time.
	parallel map[*document.Node][]access.Binding
	removers []*document.Node
	changed  int
}

func readPod(ctx context.Context, w *workload.Workload, state surroundings.Surroundings) *Source {
	if !mayUseKafka(w) {
		return nil
	}
	p := &podReader{
		Source: Source{At: w.Root}, w: w, state: state, added: map[access.Binding]error{}, parallel: map[*document.Node][]access.Binding{},
		disk: &script.Disk{Images: workload.By(catalogue.BuiltIn()), Pod: w.Pod, See: script.NewSight(ctx, w.Object.Namespace, state)},
	}
	defer p.disk.Close()
	for _, container := range w.Containers() {
		trace := script.TraceCommand(p.disk, container)
		for i := range trace.Calls {
			if call := &trace.Calls[i]; isTool(call.Words[0].Text) && !onlyReads(call.Words) {
				p.run(ctx, container, call)
			}
		}
		p.account(container, trace)
	}
	p.finish()
	if p.changed == 0 && p.Unreadable == nil && len(p.Doubts)+len(p.ConfigMaps) == 0 {
		return nil
	}
	return &p.Source
}

// mayUseKafka spares the ConfigMap lookups for the many pods that have nothing to do with Kafka.
func mayUseKafka(w *workload.Workload) bool {
	var mentions func(node *document.Node) bool
	mentions = func(node *document.Node) bool {
		return node != nil && (mentionsKafkaOrACLs(node.Text()) || slices.ContainsFunc(node.Children, mentions))
	}
	return isJob(w) || mentions(w.Pod.Get("spec")) || mentions(w.Root.At("metadata", "name"))
}

// mentionsKafkaOrACLs tries substrings first, because the expressions are slow and run on every value of a pod.
func mentionsKafkaOrACLs(text string) bool {
	lower := strings.ToLower(text)
	return slices.ContainsFunc(vendorsAndACL, func(word string) bool { return strings.Contains(lower, word) }) &&
		(kafkaVendor.MatchString(text) || aclWord.MatchString(text))
}

var vendorsAndACL = []string{"kafka", "confluent", "redpanda", "msk", "eventstreams", "acl"}

func isJob(w *workload.Workload) bool {
	return w.Object.Kind == "Job" || w.Object.Kind == "CronJob"
}

// failAt records an error in a word of a script, which may be in a ConfigMap.
func (p *podReader) failAt(place script.Place, err error) {
	if within := place.Within(); within != "" {
		err = fmt.Errorf("%s: %w", within, err)
	}
	p.fail(place.Node, fmt.Errorf("%w%s", err, ListHint))
}

// run applies one call.
func (p *podReader) run(ctx context.Context, container *document.Node, call *script.Call) {
	c, word, err := parseCommand(call.Words[1:])
	namespace, several := p.aim(ctx, call)
	p.record(c, namespace)
	if p.Unreadable != nil {
		return
	}
	if err != nil {
		p.failAt(word.Place, err)
		return
	}
	bindings, err := c.bindings()
	if len(bindings)+p.changed > maxACLs {
		err = errTooMany
	}
	if err = cmp.Or(err, several); err != nil {
		p.failAt(call.Words[0].Place, err)
		return
	}
	p.changed += len(bindings)
	unsure := podPending(p.w.Root, container)
	switch {
	case unsure != nil:
	case call.Conditional:
		unsure = errors.New("its script runs kafka-acls only under a condition")
	case c.has("remove") && !c.has("force"):
		unsure = errors.New("it runs kafka-acls --remove without --force, which asks for confirmation")
	}
	if c.has("remove") {
		p.remove(container, bindings, c.patternType(), unsure)
		return
	}
	for _, b := range bindings {
		if before, known := p.added[b]; !known || before != nil {
			p.added[b] = unsure
		}
	}
	if container.Parent().Key == "containers" {
		p.parallel[container] = append(p.parallel[container], bindings...)
	}
}

// record keeps the entries of a call that adds ACLs. namespace is that of its cluster.
func (p *podReader) record(c command, namespace string) {
	if !c.has("add") {
		return
	}
	for entry := range c.entries(c.holders()) {
		if len(p.entries) == maxACLs {
			return
		}
		if entry.Namespace = namespace; c.has("bootstrap-server") {
			entry.Bootstrap = c["bootstrap-server"][0].Text
		}
		p.entries = append(p.entries, entry)
	}
}

// maxRemovals limits the filters of one pod, because each is compared with every ACL.
const maxRemovals = 1000

func (p *podReader) remove(container *document.Node, filters []access.Binding, patternType string, unsure error) {
	if len(p.Removals)+len(filters) > maxRemovals {
		p.fail(container, fmt.Errorf("these commands remove more than %d ACLs%s", maxRemovals, ListHint))
		return
	}
	for _, filter := range filters {
		removal := Removal{filter, patternType, unsure}
		p.Removals, p.removers = append(p.Removals, removal), append(p.removers, container)
		for b := range p.added {
			switch {
			case !removal.Matches(b):
			case unsure == nil:
				delete(p.added, b)
			default:
				p.added[b] = unsure
			}
		}
	}
}

// finish sorts the ACLs into certain and uncertain ones.
func (p *podReader) finish() {
	race := errors.New("one of its containers adds ACLs while another removes them")
	for i, remover := range p.removers {
		for container, bindings := range p.parallel {
			for _, b := range bindings {
				if container != remover && remover.Parent().Key == "containers" && p.Removals[i].Matches(b) {
					p.added[b] = race
				}
			}
		}
	}
	for _, b := range slices.SortedFunc(maps.Keys(p.added), access.Binding.Compare) {
		if why := p.added[b]; why == nil {
			p.ACLs = append(p.ACLs, b)
		} else {
			p.Uncertain = addUncertain(p.Uncertain, b, why)
		}
	}
	if status := p.w.Root.Get("status"); status.Get("completionTime").Text() != "" {
		p.Started, p.Finished = status.Get("startTime").Text(), status.Get("completionTime").Text()
	}
}

// addUncertain adds an ACL to the group with the same reason.
func addUncertain(groups []Uncertain, b access.Binding, why error) []Uncertain {
	i := slices.IndexFunc(groups, func(group Uncertain) bool { return group.Why.Error() == why.Error() })
	if i < 0 {
		return append(groups, Uncertain{[]access.Binding{b}, why})
	}
	groups[i].ACLs = append(groups[i].ACLs, b)
	return groups
}

// aim records the cluster that a call connects to, and returns its namespace if that is known. All calls
// of a pod must agree.
func (p *podReader) aim(ctx context.Context, call *script.Call) (namespace string, err error) {
	host, own := links.ReadKafkaTool(call.Words[1:]).Host, p.w.Object.Namespace
	if host == "" || host == "localhost" || strings.ContainsAny(host, "$`") {
		return "", nil
	}
	var target Target
	r := topology.Resolve(ctx, p.state, topology.Origin{Namespace: own, Pod: p.w.Pod}, host)
	for _, meaning := range r.Candidates() {
		if name := operator.ParentAt(meaning.Name).Name; name != "" {
			target = Target{Namespace: meaning.Namespace, Strimzi: name}
		}
	}
	if service, found := r.Service(); found {
		target.Namespace = service.Namespace
		p.Services = append(p.Services, Service{Namespace: service.Namespace, Name: service.Name})
	}
	if len(r.Missing) == 1 && mesh.InCluster(r.LastName()) { // kafka.example.com is not in the namespace com
		target.Namespace = r.Missing[0].Namespace
	}
	if p.Target.Conflicts(target) {
		return target.Namespace, errors.New("this pod changes the ACLs of several Kafka clusters")
	}
	p.Target = p.Target.Join(target)
	return target.Namespace, nil
}

// Conflicts reports whether two targets are different clusters.
func (t Target) Conflicts(other Target) bool {
	differ := func(a, b string) bool { return a != "" && b != "" && a != b }
	return differ(t.Namespace, other.Namespace) || differ(t.Strimzi, other.Strimzi) || differ(t.Provider, other.Provider)
}

// Join fills the unknown fields of t from other.
func (t Target) Join(other Target) Target {
	return Target{cmp.Or(t.Namespace, other.Namespace), cmp.Or(t.Strimzi, other.Strimzi), cmp.Or(t.Provider, other.Provider)}
}

// String returns a value for --cluster that selects the target.
func (t Target) String() string {
	if t.Namespace == "" {
		return cmp.Or(t.Provider, t.Strimzi)
	}
	return t.Namespace + "/" + cmp.Or(t.Strimzi, "kafka")
}
