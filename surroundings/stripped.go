package surroundings

import (
	"encoding/json"
	"fmt"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/tools/cache"

	"github.com/sluice-dev/sluice/document"
)

// appliedAnnotation holds kubectl's copy of the applied manifest.
const appliedAnnotation = "kubectl.kubernetes.io/last-applied-configuration"

// stripped is a cached object, stored as JSON at a tenth of the size of its tree. The tree is built
// on first use, which happens only for the few objects related to Kafka and ZooKeeper.
type stripped struct {
	metav1.ObjectMeta
	text []byte
	once sync.Once
	root *document.Node
}

// strip drops the fields that are never read. It is an informer transform, so it must accept its
// own output.
func strip(object any) (*stripped, error) {
	switch object := object.(type) {
	case *stripped:
		return object, nil
	case *unstructured.Unstructured:
		content := object.Object
		if object.GetKind() != Service.Name || !HasAddress(content) {
			delete(content, "status")
		}
		if metadata, ok := content["metadata"].(map[string]any); ok {
			delete(metadata, "managedFields")
			if annotations, ok := metadata["annotations"].(map[string]any); ok {
				delete(annotations, appliedAnnotation)
			}
		}
		text, err := json.Marshal(content)
		if err != nil {
			return nil, err
		}
		return &stripped{
			ObjectMeta: metav1.ObjectMeta{Name: object.GetName(), Namespace: object.GetNamespace(), ResourceVersion: object.GetResourceVersion()},
			text:       text,
		}, nil
	default:
		return nil, fmt.Errorf("unexpected object of type %T in the cache", object)
	}
}

// HasAddress reports whether a Service's status has the address of a load balancer. It is the only
// status that is read, for east-west gateways.
func HasAddress(service map[string]any) bool {
	_, found, _ := unstructured.NestedFieldNoCopy(service, "status", "loadBalancer", "ingress")
	return found
}

// tree returns the parsed object, or nil if s is nil.
func (s *stripped) tree() *document.Node {
	if s == nil {
		return nil
	}
	s.once.Do(func() {
		// The text came from json.Marshal, so it parses. A nil root would read as an empty object.
		s.root, _ = document.ParseJSON(s.text)
		s.text = nil
	})
	return s.root
}

// store is the cache of one watch.
type store struct{ cache.Indexer }

func (s store) get(namespace, name string) (*stripped, bool) {
	key := name
	if namespace != "" {
		key = namespace + "/" + name
	}
	found, ok, _ := s.GetByKey(key) // an in-memory store cannot fail
	object, isOurs := found.(*stripped)
	return object, ok && isOurs
}

// in returns the objects in a namespace.
func (s store) in(namespace string) []*stripped {
	found, _ := s.ByIndex(cache.NamespaceIndex, namespace) // the index always exists
	objects := make([]*stripped, 0, len(found))
	for _, one := range found {
		if object, ok := one.(*stripped); ok {
			objects = append(objects, object)
		}
	}
	return objects
}
