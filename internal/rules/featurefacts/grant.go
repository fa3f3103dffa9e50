package featurefacts

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/meshid/features"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Partitions holds the facts about the ACLs on partitions in one Role rule or grant.
type Partitions struct {
	// Granted lists the partitions that the facts about the brokers are reported for.
	Granted []string
	Support Support
	// Mistake is why an ACL with # in its topic name has no effect on any broker.
	Mistake string
}

// Support is whether the brokers apply partition grants.
type Support struct{ State, Detail string }

// Rows returns the rows for the facts in Partitions.
func Rows[T facts.Instance](of func(T) *Partitions, at func(T) facts.Place) []facts.Row {
	return []facts.Row{
		facts.Text("partitions", nil,
			"the partitions that it grants Read or Write on, such as orders#3; at most 5 are listed, and only for the first operation of a grant",
			func(subject T) any { return strs.Abbreviate(of(subject).Granted) }, at),
		facts.Text("partition_acls", []string{"", on, off, some, unknown},
			"whether the brokers apply those grants: some if at least one broker that may be meant does not; empty without partitions, and unknown only once in an object",
			func(subject T) any { return of(subject).Support.State }, at),
		facts.Text("partition_acls_detail", nil,
			"which brokers do not, or may not, and why",
			func(subject T) any { return of(subject).Support.Detail }, at),
		facts.Boolean("partition_mistaken",
			"whether it has an ACL with # in its topic name that is no partition grant; false for the rules of a Role, which have the fact invalid",
			func(subject T) any { return of(subject).Mistake != "" }, at),
		facts.Text("partition_mistake", nil,
			"what that ACL does instead; empty if there is none",
			func(subject T) any { return of(subject).Mistake }, at),
	}
}

// Mistake returns why an ACL whose topic name has a # can never have an effect, or "". besideGrant is
// true if the same entry grants Read or Write there: tools add Describe and Create to those.
func Mistake(b access.Binding, besideGrant bool) string {
	if b.Resource != access.Topic || !strings.Contains(b.Name, access.PartitionSeparator) || b.IsReceipt() {
		return ""
	}
	partition, named := b.Partition()
	switch _, grants := b.PartitionGrant(); {
	case grants:
		return ""
	case b.Deny && (named || b.Prefixed):
		return fmt.Sprintf("the Deny on %.64q does not restrict ACLs on the topic: it only cancels partition grants", b.Name)
	case b.Prefixed:
		return fmt.Sprintf("the prefix %.64q grants nothing, because a partition grant must be literal", b.Name)
	case !named:
		return fmt.Sprintf("%.64q names no topic or partition; write a topic name, # and one number without leading zeros, as in orders#3", b.Name)
	case b.Host != access.Anywhere:
		return fmt.Sprintf("the ACL on %s grants nothing, because a partition grant must have the host *", partition)
	case besideGrant:
		return ""
	default:
		return fmt.Sprintf("%s on %s grants nothing: only Read and Write apply to a partition", b.Operation, partition)
	}
}

// Target is the Kafka cluster that a grant is for. The zero value is an unknown cluster.
type Target struct {
	Namespace string
	// Kind and Name are those of the operator's resource, if the grant names one.
	Kind surroundings.Kind
	Name string
}

// SupportAt returns the support of a target's brokers.
func SupportAt(ctx context.Context, state surroundings.Surroundings, target Target) Support {
	c := checkerOf(state)
	if c == nil || target.Namespace == "" {
		return Support{unknown, "its Kafka cluster is unknown"}
	}
	if target.Name == "" {
		return c.supportIn(ctx, []string{target.Namespace}, true)
	}
	namespaces := []string{target.Namespace}
	if target.Kind == surroundings.StrimziKafka {
		namespaces = append(namespaces, c.Around.NamespacesWith(target.Kind, target.Name)...)
	}
	for _, namespace := range namespaces {
		resource, known := c.Around.Object(ctx, target.Kind, namespace, target.Name)
		watched := resource.Root.At("spec", "entityOperator", "userOperator", "watchedNamespace").Text()
		if known == surroundings.Found && (namespace == target.Namespace || watched == target.Namespace) {
			return combine([]answer{answerOf(facts.HomeOf(resource, namespace).Name, c.ofResource(resource.Root))}, true)
		}
	}
	return Support{unknown, fmt.Sprintf("%s %s was not found%s", target.Kind.Name, target.Name, needsBrokers)}
}

const needsBrokers = "; sluice check can tell if it gets the brokers' manifests too"

// SupportForRole returns the support of the brokers that a Role in a namespace can apply to.
func (c *Checker) SupportForRole(ctx context.Context, namespace string) Support {
	switch listed := c.Settings.Roles.Namespaces; {
	case slices.Contains(listed, namespace):
		return c.supportIn(ctx, []string{namespace}, true)
	case len(listed) > 0:
		return c.supportIn(ctx, listed, true)
	}
	if own := c.answersIn(ctx, namespace); len(own) > 0 {
		return combine(own, true)
	}
	var all []string
	for _, kind := range brokerKinds {
		all = append(all, c.Around.NamespacesWith(kind, "")...)
	}
	slices.Sort(all)
	return c.supportIn(ctx, slices.Compact(all), false)
}

var (
	podKind     = surroundings.Kind{Name: "Pod"}
	brokerKinds = []surroundings.Kind{surroundings.StrimziKafka, surroundings.KoperatorCluster, surroundings.StatefulSet, surroundings.Deployment, podKind}
)

// supportIn looks at all brokers in some namespaces. certain is false if the grant may be for none of them.
func (c *Checker) supportIn(ctx context.Context, namespaces []string, certain bool) Support {
	var all []answer
	for _, namespace := range namespaces {
		found := c.answersIn(ctx, namespace)
		if len(found) == 0 && certain {
			found = []answer{{mesh.Unknown, "no brokers were found in namespace " + namespace + needsBrokers}}
		}
		all = append(all, found...)
	}
	return combine(all, certain)
}

// answer is whether the brokers of one object apply partition grants. why includes the object.
type answer struct {
	mesh.Answer
	why string
}

func answerOf(object verdict.Object, b *brokers) answer {
	has, why := b.has(features.PartitionACLs)
	return answer{has, object.String() + ": " + why}
}

func combine(all []answer, certain bool) Support {
	isOff := func(a answer) bool { return a.Answer == mesh.No }
	first, doubtful := slices.IndexFunc(all, isOff), slices.IndexFunc(all, func(a answer) bool { return a.Answer == mesh.Unknown })
	switch {
	case len(all) == 0:
		return Support{unknown, "no brokers were found" + needsBrokers}
	case first >= 0 && certain && !slices.ContainsFunc(all, func(a answer) bool { return !isOff(a) }):
		return Support{off, all[first].why}
	case first >= 0:
		return Support{some, all[first].why}
	case doubtful >= 0:
		return Support{unknown, all[doubtful].why}
	default:
		return Support{State: on}
	}
}

// answersIn returns an answer for each object in a namespace that runs or describes brokers.
func (c *Checker) answersIn(ctx context.Context, namespace string) (all []answer) {
	for found := range c.brokersIn(ctx, namespace, c.objects) {
		b := found.resource
		if b == nil {
			b = c.ofWorkload(ctx, found.workload, IsRunning(found.workload))
		}
		all = append(all, answerOf(found.name, b))
	}
	return all
}

// brokerObject is an operator's resource, or else a workload that runs a broker.
type brokerObject struct {
	name     verdict.Object
	resource *brokers
	workload *workload.Workload
}

// brokersIn yields those of a namespace. Pods count alongside their templates, because they may be older.
func (c *Checker) brokersIn(ctx context.Context, namespace string, list func(context.Context, surroundings.Kind, string) []surroundings.Object) iter.Seq[brokerObject] {
	return func(yield func(brokerObject) bool) {
		described := false
		for _, kind := range brokerKinds {
			for _, object := range list(ctx, kind, namespace) {
				found, ok := c.brokerObject(ctx, object, namespace, described)
				if described = described || found.resource != nil; ok && !yield(found) {
					return
				}
			}
		}
	}
}

// brokerObject leaves out the pods of an operator if a resource has described them.
func (c *Checker) brokerObject(ctx context.Context, object surroundings.Object, namespace string, described bool) (found brokerObject, ok bool) {
	if resource := c.ofResource(object.Root); resource != nil {
		return brokerObject{name: facts.HomeOf(object, namespace).Name, resource: resource}, true
	}
	// The first look reads no ConfigMaps, which take one request each.
	process := brokerOf(c.Recogniser.Recognise(ctx, object.Root, namespace, surroundings.None{}))
	if process == nil || process.Owner != nil && described {
		return found, false
	}
	w := c.Recogniser.Recognise(ctx, object.Root, namespace, c.Around)
	if brokerOf(w) == nil {
		return found, false
	}
	return brokerObject{name: w.Object, workload: w}, true
}

// authorizer returns the class as it is written, because admission never adds one.
func (b brokerObject) authorizer() broker.Value {
	if b.resource != nil {
		return b.resource.Authorizer
	}
	return features.OfProcess(brokerOf(b.workload)).Authorizer
}

// WithoutAuthorizer returns an object with brokers if all that a Role in a namespace can apply to are
// known to have no authorizer, and otherwise "". It runs for every Role, so it lists no live pods.
func (c *Checker) WithoutAuthorizer(ctx context.Context, namespace string) (first string) {
	namespaces := c.Settings.Roles.Namespaces
	if len(namespaces) == 0 || slices.Contains(namespaces, namespace) {
		namespaces = []string{namespace}
	}
	for _, each := range namespaces {
		seen := false
		for found := range c.brokersIn(ctx, each, c.knownObjects) {
			if class := found.authorizer(); class.Text != "" || class.Unknown {
				return ""
			}
			first, seen = cmp.Or(first, found.name.String()), true
		}
		if !seen {
			return ""
		}
	}
	return first
}

func (c *Checker) knownObjects(ctx context.Context, kind surroundings.Kind, namespace string) []surroundings.Object {
	found, _ := c.Around.Objects(ctx, kind, namespace)
	return found
}

// objects also finds the pods with mesh identity in a live cluster, where the webhook sees no workloads.
func (c *Checker) objects(ctx context.Context, kind surroundings.Kind, namespace string) []surroundings.Object {
	found := c.knownObjects(ctx, kind, namespace)
	if kind != podKind || len(found) > 0 {
		return found
	}
	labels := strs.Of(c.Settings.Identity.Ports, identity.Label)
	if found, complete := surroundings.PodsWith(ctx, c.Around, namespace, labels); complete {
		return found
	}
	return nil
}
