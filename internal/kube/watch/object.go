package watch

import (
	"bytes"
	"encoding/json"
	"fmt"
	"sync"

	"github.com/klauspost/compress/s2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/sluice-dev/sluice/document"
)

// AppliedAnnotation holds kubectl's copy of the applied manifest.
const AppliedAnnotation = "kubectl.kubernetes.io/last-applied-configuration"

// Object is a cached object. It is stored as compressed JSON, at a thirtieth of the size of its tree, because
// few objects concern Kafka or ZooKeeper.
type Object struct {
	metav1.ObjectMeta
	// MentionsSluice is true if it has one of Sluice's API groups, labels or annotations, or any text like them.
	MentionsSluice bool
	packed         []byte

	once sync.Once
	root *document.Node
}

// Pack drops the metadata that is never read, and consumes the object.
func Pack(object *unstructured.Unstructured) (*Object, error) {
	unstructured.RemoveNestedField(object.Object, "metadata", "managedFields")
	unstructured.RemoveNestedField(object.Object, "metadata", "annotations", AppliedAnnotation)
	text, err := json.Marshal(object.Object)
	if err != nil {
		return nil, fmt.Errorf("%s %s/%s: %w", object.GetKind(), object.GetNamespace(), object.GetName(), err)
	}
	return &Object{
		ObjectMeta:     metav1.ObjectMeta{Name: object.GetName(), Namespace: object.GetNamespace(), ResourceVersion: object.GetResourceVersion()},
		MentionsSluice: bytes.Contains(text, []byte("sluice.dev")),
		packed:         bytes.Clone(s2.Encode(nil, text)),
	}, nil
}

// JSON returns a copy of the object's text.
func (o *Object) JSON() []byte {
	text, _ := s2.Decode(nil, o.packed) // Pack has encoded it
	return text
}

// Parse returns a tree that is the caller's own.
func (o *Object) Parse() *document.Node {
	root, _ := document.ParseJSON(o.JSON()) // a nil root reads as an empty object
	return root
}

// Tree returns a tree that all callers share, and that stays in memory. It is nil if o is.
func (o *Object) Tree() *document.Node {
	if o == nil {
		return nil
	}
	o.once.Do(func() { o.root = o.Parse() })
	return o.root
}

// GetObjectKind implements runtime.Object, so that a list can hold packed objects.
func (*Object) GetObjectKind() schema.ObjectKind { return schema.EmptyObjectKind }

// DeepCopyObject returns the object itself, which never changes.
func (o *Object) DeepCopyObject() runtime.Object { return o }
