package live

import (
	"context"
	"fmt"
	"log/slog"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

const pageSize = 500

// Finder recognizes the Kafka and ZooKeeper processes in a Kubernetes cluster, and connects to them.
type Finder struct {
	config     *rest.Config
	reader     client.Reader
	recogniser workload.Recogniser
	state      surroundings.Surroundings
}

// NewFinder logs in to the cluster.
func NewFinder(ctx context.Context, config *rest.Config, recogniser workload.Recogniser) (*Finder, error) {
	if err := kube.Login(ctx, config); err != nil {
		return nil, err
	}
	paging := rest.CopyConfig(config)
	paging.Timeout = 3 * kube.RequestTimeout
	reader, err := kube.NewClient(paging)
	if err != nil {
		return nil, err
	}
	// The state is never started, so it watches nothing and only fetches ConfigMaps.
	state, err := surroundings.NewCluster(config, "", kube.RequestTimeout, slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, err
	}
	return &Finder{config, reader, recogniser, state}, nil
}

// Each calls do with every object of a kind in a namespace, or in all if it is empty. The workload
// is nil if the object has no recognized process.
func (f *Finder) Each(ctx context.Context, kind schema.GroupVersionKind, namespace string, do func(*unstructured.Unstructured, *workload.Workload) error) error {
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
	err := kube.Each(ctx, f.reader, list, pageSize, func(object *unstructured.Unstructured) error {
		root, err := kube.Tree(object)
		if err != nil {
			return err
		}
		return do(object, f.recogniser.Recognise(ctx, root, object.GetNamespace(), f.state))
	}, client.InNamespace(namespace))
	if err != nil {
		return fmt.Errorf("listing %ss: %w", strings.ToLower(kind.Kind), err)
	}
	return nil
}
