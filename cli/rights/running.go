package rights

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/audit"
	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/cli/cluster"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/internal/strimzi"
	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// named is an object that somebody names by KIND/NAME.
type named struct{ kind, name string }

func (n named) String() string { return n.kind + "/" + n.name }

// readNamed reads KIND/NAME of a workload, or of a resource that describes one; ok is false for anything
// else.
func readNamed(text string) (n named, ok bool) {
	kind, name, both := strings.Cut(text, "/")
	n = named{app.Kind(kind), name}
	return n, both && name != "" && !strings.Contains(name, "/") && (slices.Contains(workloadKinds, n.kind) || clientKind(n.kind).Name != "")
}

// running reads a cluster in place of manifests: what writes ACLs, brokers as they run, and those of
// the workloads that somebody names.
func (m *meeting) running(ctx context.Context, a *app.App, looks *cluster.ConnectionFlags, wanted ...named) error {
	if len(a.ContextFiles) > 0 {
		return errors.New("--context belongs to files, and the cluster is asked")
	}
	there, decided, err := looks.Look(ctx, a)
	if err != nil {
		return err
	}
	p := pipeline.New(decided, surroundings.WithSettings(there, decided.Mesh))
	kinds := slices.Clone(objects.Granters)
	for _, one := range wanted {
		if isDescribed(one.kind) {
			kinds = append(kinds, describedKinds[one.kind])
		}
	}
	var problems []error
	for _, kind := range kinds {
		found, err := there.ObjectsOf(ctx, kind)
		problems = append(problems, err)
		for _, object := range found {
			problems = append(problems, m.see(ctx, p, pipeline.Request{Root: object.Root, SkipMutators: true}, true))
		}
	}
	pods, err := there.Running(ctx)
	problems = append(problems, err)
	for _, pod := range pods {
		problems = append(problems, m.see(ctx, p, pod, true))
	}
	m.forget()
	for _, one := range wanted {
		problems = append(problems, m.meet(ctx, p, there, pods, one))
	}
	return errors.Join(problems...)
}

// meet takes the clients of that name as they run: a pod, or the newest one of a workload.
func (m *meeting) meet(ctx context.Context, p *pipeline.Pipeline, there *audit.Cluster, running []pipeline.Request, wanted named) error {
	if kind := clientKind(wanted.kind); kind.Name != "" {
		return m.meetResources(ctx, p, there, running, kind, wanted.name)
	}
	if wanted.kind == "pod" {
		all, err := there.ObjectsOf(ctx, surroundings.Kind{Name: "Pod"})
		if err != nil {
			return err
		}
		running = nil
		for _, pod := range all {
			running = append(running, pipeline.Request{Root: pod.Root, SkipMutators: true})
		}
	}
	for _, pod := range running {
		object := workload.OwnerOf(pod.Root)
		if wanted.kind == "pod" {
			object = workload.Identify(pod.Root)
		}
		if !strings.EqualFold(object.Kind, wanted.kind) || object.Name != wanted.name {
			continue
		}
		if client := p.Client(ctx, pod); client != nil {
			client.AsItRuns()
			client.Object = object
			m.clients = append(m.clients, client)
		}
	}
	return nil
}

// clientKind returns the kind of Strimzi resource with that lowercase name whose pods are Kafka
// clients, or the zero Kind.
func clientKind(name string) surroundings.Kind {
	for _, kind := range strimzi.Kinds {
		if kind != surroundings.StrimziKafka && strings.EqualFold(kind.Name, name) {
			return kind
		}
	}
	return surroundings.Kind{}
}

// meetResources takes the clients that Strimzi runs for the resources of that kind and name.
func (m *meeting) meetResources(ctx context.Context, p *pipeline.Pipeline, there *audit.Cluster, running []pipeline.Request, kind surroundings.Kind, name string) error {
	resources, err := there.ObjectsOf(ctx, kind)
	for _, resource := range resources {
		client := p.Client(ctx, pipeline.Request{Root: resource.Root})
		if client == nil || client.Object.Name != name {
			continue
		}
		model := strimzi.Describe(ctx, resource, "", there)
		for _, pod := range running {
			if model.Adopt(surroundings.Object{Root: pod.Root}, pod.Root, workload.Identify(pod.Root).Namespace) != nil {
				client.End = p.Client(ctx, pod).End
				client.AsItRuns()
				client.Object = model.Object
			}
		}
		m.clients = append(m.clients, client)
	}
	return err
}

// only leaves the clients of one namespace. Each that is wanted has to be there.
func (m *meeting) only(all []named, namespace string) error {
	m.clients = slices.DeleteFunc(m.clients, func(client *pipeline.Client) bool { return namespace != "" && client.Object.Namespace != namespace })
	for _, one := range all {
		if !slices.ContainsFunc(m.clients, func(client *pipeline.Client) bool {
			return client.Object.Name == one.name && strings.EqualFold(client.Object.Kind, one.kind)
		}) {
			return fmt.Errorf("no pod of %s runs", one)
		}
	}
	return nil
}

// askCluster answers from what the objects of a cluster say.
func (r *rights) askCluster(ctx context.Context, wanted ...named) (*granted, error) {
	all := &granted{meeting: &meeting{}}
	if err := all.meeting.running(ctx, r.App, &r.looks, wanted...); err != nil {
		return nil, fmt.Errorf("%w; --acls and --bootstrap take the ACLs from elsewhere", err)
	}
	if err := r.choose(all); err != nil {
		return nil, err
	}
	switch {
	case all.undecided != nil || all.kept:
	case len(all.objects) == 0:
		return nil, errors.New("no object of this cluster writes ACLs: give what kafka-acls.sh --list prints with --acls, or ask a broker with --bootstrap")
	default:
		r.Warn(errors.New("ACLs that somebody wrote by hand are not among the objects of the cluster: --bootstrap and --acls have all"))
	}
	return all, all.undecided
}
