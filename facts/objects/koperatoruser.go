package objects

import (
	"cmp"
	"context"
	"regexp"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

func koperatorUsers(ctx context.Context, in facts.Home, state surroundings.Surroundings) []facts.Instance {
	one := &user{
		Home: in, kind: facts.KoperatorUser, acls: koperatorACLs(ctx, in, state), grants: facts.Nearest(in.Root, "spec", "topicGrants"),
		cluster: koperatorCluster(ctx, in, state),
	}
	return append([]facts.Instance{one}, finishACLs(ctx, one.acls, state)...)
}

func koperatorTopics(ctx context.Context, in facts.Home, state surroundings.Surroundings) []facts.Instance {
	return []facts.Instance{&user{Home: in, kind: facts.KoperatorTopic, grants: facts.Nearest(in.Root, "spec"), cluster: koperatorCluster(ctx, in, state)}}
}

// referencedNamespace returns the namespace in which Koperator looks for an object's cluster:
// spec.clusterRef.namespace, or else the object's own.
func referencedNamespace(in facts.Home) string {
	return cmp.Or(in.Root.At("spec", "clusterRef", "namespace").Text(), in.Name.Namespace)
}

// koperatorCluster looks up the KafkaCluster of a KafkaUser, KafkaTopic or KafkaACL.
func koperatorCluster(ctx context.Context, in facts.Home, state surroundings.Surroundings) userCluster {
	namespace := referencedNamespace(in)
	cluster := userCluster{
		name: in.Root.At("spec", "clusterRef", "name").Text(), authorizes: mesh.Unknown,
		at: facts.Nearest(in.Root, "spec", "clusterRef", "name"), in: facts.Nearest(in.Root, "spec", "clusterRef", "namespace"),
	}
	cluster.foundIn = misplacedCluster(ctx, in, state, surroundings.KoperatorCluster, namespace, cluster.name, func(surroundings.Object) bool { return false })
	if found, known := state.Object(ctx, surroundings.KoperatorCluster, namespace, cluster.name); known == surroundings.Found {
		spec := found.Root.Get("spec")
		cluster.setAuthorizes(setsAuthorizer(spec))
		if version := koperatorVersion.FindStringSubmatch(spec.Get("clusterImage").Text()); version != nil {
			cluster.version = version[1]
		}
	}
	return cluster
}

// koperatorVersion matches the Kafka version after the Scala version, as in kafka:2.13-3.9.2.
var koperatorVersion = regexp.MustCompile(`:2\.1[0-3]-(\d+\.\d+\.\d+)`)

// setsAuthorizer reports whether a KafkaCluster configures an authorizer for any broker. Koperator
// sets none by default.
func setsAuthorizer(spec *document.Node) bool {
	for _, broker := range append([]*document.Node{spec}, spec.Get("brokers").Items()...) {
		for line := range strings.Lines(broker.Get("readOnlyConfig").Text()) {
			if key, class, _ := strings.Cut(line, "="); strings.TrimSpace(key) == identity.AuthorizerProperty && strings.TrimSpace(class) != "" {
				return true
			}
		}
	}
	return false
}

// collidingUser returns a KafkaUser with the same name and cluster in the cluster's namespace, if
// that is not this user's namespace.
func collidingUser(ctx context.Context, in facts.Home, state surroundings.Surroundings) string {
	cluster := in.Root.At("spec", "clusterRef")
	namespace := cluster.Get("namespace").Text()
	if namespace == "" || namespace == in.Name.Namespace {
		return ""
	}
	other, known := state.Object(ctx, surroundings.KoperatorUser, namespace, in.Name.Name)
	theirs := other.Root.At("spec", "clusterRef")
	if known != surroundings.Found || theirs.Get("name").Text() != cluster.Get("name").Text() || cmp.Or(theirs.Get("namespace").Text(), namespace) != namespace {
		return ""
	}
	return namespace + "/" + in.Name.Name
}

// koperatorPrincipal returns a KafkaUser's principal, which comes from its certificate.
func koperatorPrincipal(in facts.Home) string { return "User:CN=" + in.Name.Name }

// koperatorACLs returns a KafkaUser's topic grants. A user without a certificate stands for a mesh
// identity.
func koperatorACLs(ctx context.Context, in facts.Home, state surroundings.Surroundings) (all []*acl) {
	same := collidingUser(ctx, in, state)
	for _, grant := range in.Root.At("spec", "topicGrants").Items() {
		all = append(all, &acl{
			Home: in, origin: "koperator", principal: koperatorPrincipal(in), permission: "allow", resource: "topic", host: "*",
			name: grant.Get("topicName").Text(), pattern: patternNamed(grant.Get("patternType").Text()), operation: operationNamed(grant.Get("accessType").Text()),
			clusterNamespace: referencedNamespace(in), clientNamespace: in.Name.Namespace, byMesh: in.Root.At("spec", "createCert").IsFalse(), other: same,
			entry: facts.At(grant), atPrincipal: facts.Nearest(in.Root, "metadata", "name"), atResource: facts.At(grant), atHost: facts.At(grant),
			atName: facts.Nearest(grant, "topicName"), atPattern: facts.Nearest(grant, "patternType"), atOperation: facts.Nearest(grant, "accessType"),
		})
	}
	return all
}
