package surroundings

import (
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/sluice-dev/sluice/internal/kube/watch"
)

// kindWatch caches the objects of one kind.
type kindWatch struct {
	watch.Watch
	kind Kind
	// own holds the results of Cluster.own by namespace.
	readOwn sync.Once
	own     map[string][]Object
}

func newWatch(client *watch.Client, row kindInfo) *kindWatch {
	return &kindWatch{
		Watch: watch.Watch{Client: client, Kind: schema.GroupKind{Group: row.kind.Group, Kind: row.kind.Name}, Resource: row.served(), Strip: dropStatus},
		kind:  row.kind,
	}
}

func dropStatus(object *unstructured.Unstructured) {
	if object.GetKind() != Service.Name || !HasAddress(object.Object) {
		delete(object.Object, "status")
	}
}

// strip returns an object that was fetched as a watch would have it.
func strip(read *unstructured.Unstructured) (Object, error) {
	dropStatus(read)
	object, err := watch.Pack(read)
	return Object{Root: object.Tree()}, err
}

// HasAddress reports whether a Service's status has the address of a load balancer. It is the only
// status that is read, for east-west gateways.
func HasAddress(service map[string]any) bool {
	_, found, _ := unstructured.NestedFieldNoCopy(service, "status", "loadBalancer", "ingress")
	return found
}
