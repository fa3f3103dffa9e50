package rights

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// meeting is what objects show of brokers, of those who dial them, and of who may do what.
type meeting struct {
	// clients are those of the inputs, and others those of their context.
	clients, others []*pipeline.Client
	doors           []pods.ClientListener
	brokers         []*saying
	grants          []granting
	described       []described
	// roles are nil where Roles say nothing.
	roles *aclRoles
}

// origin is where an object is from: one of the inputs, or of the cluster, is own.
type origin struct {
	object   verdict.Object
	document *document.Document
	own      bool
}

// place says where something is written: in a file, or in an object of the cluster.
func (o *origin) place(at *document.Node) string {
	if o.document == nil {
		return o.object.String()
	}
	return o.document.Position(at).String()
}

// granting is an object that writes ACLs, and saying are brokers with what they say of rights.
type (
	granting struct {
		*objects.ACLSource
		origin
	}
	saying struct {
		*pods.Authorization
		origin
	}
)

// isResource reports whether the resource of an operator says it, and not a pod.
func (s *saying) isResource() bool { return s.Operated && s.Brokers.Name == s.Cluster.Name }

// read reads the inputs and the context. It returns the problems with single documents apart from
// the error that ends the run.
func (m *meeting) read(ctx context.Context, a *app.App, inputs []*app.Input) ([]error, error) {
	review, problems, err := a.Prepare(ctx, inputs)
	if err != nil {
		return nil, err
	}
	var failed []error
	unread := review.EachObject(ctx, inputs, func(object pipeline.Request, own bool) {
		if client := review.Pipeline.Client(ctx, object); client != nil && own {
			m.clients = append(m.clients, client)
		} else if client != nil {
			m.others = append(m.others, client)
		}
		if err := m.see(ctx, review.Pipeline, object, own); err != nil {
			failed = append(failed, err)
		}
	})
	m.forget()
	return slices.Concat(problems, unread, failed), ctx.Err()
}

// see takes what an object says of brokers and of rights.
func (m *meeting) see(ctx context.Context, p *pipeline.Pipeline, object pipeline.Request, own bool) error {
	from := origin{workload.Identify(object.Root), object.Document, own}
	if found := p.Grants(ctx, object); found != nil {
		m.grants = append(m.grants, granting{found, from})
	}
	m.describe(operators.ReadClient(object.Root), from.object, object.Namespace)
	if own {
		if err := m.roles.add(object.Document, object.Root, object.Namespace); err != nil {
			return err
		}
	}
	doors, says, err := p.Doors(ctx, object)
	if says != nil {
		m.brokers = append(m.brokers, &saying{says, from})
	}
	m.doors = append(m.doors, doors...)
	return err
}

// users are the KafkaUsers.
func (m *meeting) users() (users []*objects.ACLSource) {
	for _, grant := range m.grants {
		if grant.Principal != "" {
			users = append(users, grant.ACLSource)
		}
	}
	return users
}

// forget leaves out the listeners of pods that an operator's resource describes better.
func (m *meeting) forget() {
	all := slices.Clone(m.doors)
	m.doors = slices.DeleteFunc(m.doors, func(door pods.ClientListener) bool {
		return door.By == pods.KnownUnseen && slices.ContainsFunc(all, func(other pods.ClientListener) bool {
			return other.By != pods.KnownUnseen && slices.ContainsFunc(door.Addresses, func(at pods.Address) bool { return slices.Contains(other.Addresses, at) })
		})
	})
}

// way is an address by which a client comes to a listener.
type way struct {
	to   pods.Address
	door *pods.ClientListener
}

// ways are those that a client names, one for each listener.
func (m *meeting) ways(client *pipeline.Client) []way {
	return m.waysBy(func(at pods.Address) bool { return client.Names(at.Namespace, at.Service, at.Port) })
}

// waysTo are those that lead where an address does in a namespace.
func (m *meeting) waysTo(host string, port int, namespace string) []way {
	meanings := mesh.Meanings(host, namespace)
	return m.waysBy(func(at pods.Address) bool {
		return at.Port == port && slices.ContainsFunc(meanings, func(meant mesh.Host) bool {
			return meant.Namespace == at.Namespace && meant.Name == at.Service
		})
	})
}

func (m *meeting) waysBy(fits func(pods.Address) bool) (all []way) {
	for i := range m.doors {
		if at := slices.IndexFunc(m.doors[i].Addresses, fits); at >= 0 {
			all = append(all, way{m.doors[i].Addresses[at], &m.doors[i]})
		}
	}
	return all
}
