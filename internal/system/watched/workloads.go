package watched

import (
	"cmp"
	"context"
	"hash/maphash"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/kube/watch"
	"github.com/sluice-dev/sluice/internal/rules/reviewed"
	"github.com/sluice-dev/sluice/internal/system"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/waivers"
	"github.com/sluice-dev/sluice/workload"
)

// summarizedKinds are those that a namespaceState is read from.
var summarizedKinds = append([]surroundings.Kind{reviewed.Pod, surroundings.ConfigMapKind, surroundings.Service, surroundings.VirtualService}, reviewed.Workloads...)

// IsWorkload reports whether a kind is a pod or has a pod template.
func IsWorkload(kind surroundings.Kind) bool {
	return kind == reviewed.Pod || slices.Contains(reviewed.Workloads, kind)
}

// namespaceState has the workloads of one namespace. It is not modified.
type namespaceState struct {
	// units are sorted by key.
	units []*unit
	// listed holds the workloads that are more than clients.
	listed map[surroundings.Kind][]*watch.Object
	// digests and routes cache what was read of each workload, and of each Service and VirtualService.
	digests map[*watch.Object]*digest
	routes  map[*watch.Object]*route
	// pods holds those of each unit.
	pods map[*unit][]*watch.Object
}

// unit is a pod template, or the running pods of a workload that policies cannot tell apart. It stays the same
// until something changes that the system reads.
type unit struct {
	key string
	*digest
	*summary
	// members is a hash of all pods, and waivers the annotation of their owner.
	members uint64
	waivers string
	// idle is true for a template without running pods.
	idle bool
	// request unpacks it, as it is for audits and with the waivers for reviews.
	request, waived func() pipeline.Request
}

// digest is the little that is kept of every pod and pod template.
type digest struct {
	kind  surroundings.Kind
	owner verdict.Object
	// variant, created and ended are as for an audit. waivers is the annotation, and hash covers all that is read.
	variant, created, waivers string
	ended                     bool
	hash                      uint64
}

var seed = maphash.MakeSeed()

func digestOf(kind surroundings.Kind, object *watch.Object) *digest {
	root := object.Parse()
	owner := workload.OwnerOf(root)
	d := &digest{
		kind: kind, created: strings.Clone(root.At("metadata", "creationTimestamp").Text()), waivers: strings.Clone(root.At("metadata", "annotations", waivers.Annotation).Text()),
		owner: verdict.Object{APIVersion: strings.Clone(owner.APIVersion), Kind: strings.Clone(owner.Kind), Namespace: object.Namespace, Name: strings.Clone(owner.Name)},
	}
	if kind == reviewed.Pod {
		d.variant, d.ended = strings.Clone(system.MeshVariant(root)), system.IsTerminated(root)
	} else {
		d.owner.Kind, d.owner.Name, d.owner.APIVersion = kind.Name, object.Name, strings.Clone(root.Get("apiVersion").Text())
		d.ended = root.At("metadata", "deletionTimestamp") != nil || kind == surroundings.Job && workload.ControllerOf(root) != nil
	}
	d.hash = maphash.Bytes(seed, withoutProgress(root).AppendJSON(nil))
	return d
}

// namespace returns the state of a namespace, or nil if it is empty. It returns before, which may be nil, if
// nothing differs.
func (r *reader) namespace(ctx context.Context, name string, before *namespaceState) *namespaceState {
	earlier := cmp.Or(before, &namespaceState{})
	n := &namespaceState{
		listed: map[surroundings.Kind][]*watch.Object{}, digests: map[*watch.Object]*digest{}, routes: map[*watch.Object]*route{}, pods: map[*unit][]*watch.Object{},
	}
	for _, object := range slices.Concat(r.kinds[surroundings.Service].in(name), r.kinds[surroundings.VirtualService].in(name)) {
		if n.routes[object] = earlier.routes[object]; n.routes[object] == nil {
			n.routes[object] = routeOf(object.Parse(), name)
		}
	}
	groups := n.group(r.Snapshot, name, earlier)
	for _, key := range slices.Sorted(maps.Keys(groups.objects)) {
		var known *unit
		if at, found := slices.BinarySearchFunc(earlier.units, key, func(u *unit, key string) int { return strings.Compare(u.key, key) }); found {
			known = earlier.units[at]
		}
		objects := groups.objects[key]
		u := r.unit(ctx, key, objects, n.digests, groups, known)
		n.units, n.pods[u] = append(n.units, u), objects
		if u.level >= infrastructure {
			n.listed[u.kind] = append(n.listed[u.kind], objects...)
		}
	}
	for _, objects := range n.listed {
		slices.SortFunc(objects, func(a, b *watch.Object) int { return strings.Compare(a.Name, b.Name) })
	}
	switch {
	case len(n.digests)+len(n.routes) == 0:
		return nil
	case slices.Equal(n.units, earlier.units) && maps.Equal(n.digests, earlier.digests) && maps.Equal(n.routes, earlier.routes):
		return before
	}
	return n
}

// groups divides the pods and pod templates of a namespace into units.
type groups struct {
	objects map[string][]*watch.Object
	// running has the owners of pods, and waivers the annotation of each template.
	running map[verdict.Object]bool
	waivers map[verdict.Object]string
}

func (n *namespaceState) group(s *Snapshot, name string, earlier *namespaceState) *groups {
	g := &groups{map[string][]*watch.Object{}, map[verdict.Object]bool{}, map[verdict.Object]string{}}
	for _, kind := range append([]surroundings.Kind{reviewed.Pod}, reviewed.Workloads...) {
		for _, object := range s.kinds[kind].in(name) {
			d := earlier.digests[object]
			if d == nil {
				d = digestOf(kind, object)
			}
			if n.digests[object] = d; d.ended {
				continue
			}
			key := d.owner.String()
			if kind == reviewed.Pod {
				key, g.running[d.owner] = key+" "+d.variant, true
			} else {
				g.waivers[d.owner] = d.waivers
			}
			g.objects[key] = append(g.objects[key], object)
		}
	}
	return g
}

// unit returns known, which may be nil, unless the objects or their ConfigMaps have changed.
func (r *reader) unit(ctx context.Context, key string, objects []*watch.Object, digests map[*watch.Object]*digest, g *groups, known *unit) *unit {
	newest := slices.MaxFunc(objects, func(a, b *watch.Object) int { return strings.Compare(digests[a].created, digests[b].created) })
	u := &unit{key: key, digest: digests[newest]}
	for _, object := range objects {
		u.members += digests[object].hash
	}
	if u.idle = u.kind != reviewed.Pod && !g.running[u.owner]; u.kind == reviewed.Pod && u.digest.waivers == "" {
		u.waivers = g.waivers[u.owner]
	}
	if known != nil && known.hash == u.hash && r.isCurrent(known.summary) {
		if u.summary = known.summary; known.members == u.members && known.waivers == u.waivers && known.idle == u.idle {
			return known
		}
	} else {
		u.summary = r.summarize(ctx, newest.Parse())
	}
	u.request = sync.OnceValue(func() pipeline.Request { return u.unpack(newest, objects) })
	u.waived = sync.OnceValue(func() pipeline.Request { return withWaivers(u.request(), u.waivers) })
	return u
}

func (u *unit) unpack(newest *watch.Object, all []*watch.Object) pipeline.Request {
	request := pipeline.Request{Root: u.tree(newest)}
	if u.kind != reviewed.Pod {
		request.SkipMutators = hasFinished(request.Root) // its ACL commands still count
		return request
	}
	request.SkipMutators = true
	for _, pod := range all {
		replica := workload.ReplicaOf(request.Root)
		if pod != newest {
			replica = detached(workload.ReplicaOf(pod.Parse()))
		}
		request.Replicas = append(request.Replicas, replica)
	}
	return request
}

// detached returns a replica that does not keep the text of its pod in memory.
func detached(r workload.Replica) workload.Replica {
	r.Name, r.Hostname, r.Subdomain = strings.Clone(r.Name), strings.Clone(r.Hostname), strings.Clone(r.Subdomain)
	r.Labels = reparsed(r.Labels)
	return r
}

func reparsed(node *document.Node) *document.Node {
	if node == nil {
		return nil
	}
	node, _ = document.ParseJSON(node.AppendJSON(nil)) // it was JSON before
	return node
}

func hasFinished(job *document.Node) bool {
	return surroundings.KindOf(job) == surroundings.Job && slices.ContainsFunc(job.At("status", "conditions").Items(), func(condition *document.Node) bool {
		return slices.Contains([]string{"Complete", "Failed"}, condition.Get("type").Text()) && condition.Get("status").Text() == "True"
	})
}

// withWaivers gives a pod the waivers of its owner, which check would apply.
func withWaivers(request pipeline.Request, text string) pipeline.Request {
	if text != "" {
		request.Root = request.Root.Copy()
		editor := document.NewEditor(request.Root)
		editor.Set(editor.Ensure(request.Root.Get("metadata"), "annotations", document.Mapping), waivers.Annotation, document.NewString(text))
	}
	return request
}

// tree unpacks an object of the unit. Most of a mere client's pod has no effect on its connections.
func (u *unit) tree(object *watch.Object) *document.Node {
	root := object.Parse()
	if u.kind != reviewed.Pod || u.level >= recognized {
		return root
	}
	spec := withoutProgress(root).Get("spec")
	drop(spec, "affinity", "tolerations", "topologySpreadConstraints")
	for _, container := range slices.Concat(spec.Get("initContainers").Items(), spec.Get("containers").Items()) {
		if drop(container, "resources", "imagePullPolicy", "terminationMessagePath", "terminationMessagePolicy"); mesh.IsInjected(container) {
			drop(container, "volumeMounts", "readinessProbe", "ports")
			dropIf(container.Get("env"), func(variable *document.Node) bool { return variable.Get("valueFrom") != nil })
		}
	}
	for _, volume := range spec.Get("volumes").Items() {
		dropIf(volume.At("projected", "sources"), func(source *document.Node) bool { return source.Get("downwardAPI") != nil })
	}
	dropIf(spec.Get("volumes"), func(volume *document.Node) bool {
		return volume.Get("emptyDir") != nil || volume.Get("downwardAPI") != nil
	})
	return reparsed(root)
}

// withoutProgress removes from a workload what changes while it runs, and makes no difference to the system.
func withoutProgress(root *document.Node) *document.Node {
	drop(root.Get("metadata"), "resourceVersion", "generation")
	status := root.Get("status")
	dropIf(status, func(field *document.Node) bool {
		return !slices.Contains([]string{"phase", "podIP", "hostIP", "conditions"}, field.Key)
	})
	dropIf(status.Get("conditions"), func(condition *document.Node) bool {
		dropIf(condition, func(field *document.Node) bool { return field.Key != "type" && field.Key != "status" })
		return !slices.Contains([]string{"Ready", "Complete", "Failed"}, condition.Get("type").Text())
	})
	return root
}

func drop(mapping *document.Node, keys ...string) {
	dropIf(mapping, func(field *document.Node) bool { return slices.Contains(keys, field.Key) })
}

func dropIf(node *document.Node, unwanted func(*document.Node) bool) {
	if node != nil {
		node.Children = slices.DeleteFunc(node.Children, unwanted)
	}
}
