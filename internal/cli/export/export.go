// Package export writes the cluster state for sluice context export and --context.
package export

import (
	"context"
	"errors"
	"fmt"
	"io"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/audit"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/internal/model/running"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/workload"
)

// pageSize is the number of pods in memory at a time.
const pageSize = 500

var errPodsForbidden = errors.New("the export omits pods, so it is unknown whether running servers have sidecars; ask for permission to list them")

// Write writes the objects of state, which was read from the selected cluster, and the record of its
// running servers. It warns about what the user may not list. After any other failure it writes nothing.
func Write(ctx context.Context, a *app.App, selected kube.Cluster, state *audit.Cluster, s settings.Settings, to io.Writer) error {
	record, err := runningServers(ctx, selected, running.NewRecorder(workload.By(s.Catalogue()), state))
	forbidden := apierrors.IsForbidden(err)
	if err != nil && !forbidden {
		return fmt.Errorf("reading pods: %w", err)
	}
	omitted, err := state.ExportAllowed(ctx, to)
	if err != nil {
		return err
	}
	if forbidden {
		omitted = append(omitted, errPodsForbidden)
	}
	for _, warning := range omitted {
		a.Warn(warning)
	}
	_, err = to.Write(record)
	return err
}

// runningServers returns the record as a YAML document.
func runningServers(ctx context.Context, selected kube.Cluster, recorder *running.Recorder) ([]byte, error) {
	config, err := selected.Config()
	if err != nil {
		return nil, err
	}
	reader, err := kube.NewClient(config)
	if err != nil {
		return nil, err
	}
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("PodList"))
	err = kube.Each(ctx, reader, list, pageSize, func(pod *unstructured.Unstructured) error {
		pod.SetManagedFields(nil)
		raw, err := pod.MarshalJSON()
		if err != nil {
			return err
		}
		root, err := document.ParseJSON(raw)
		if err != nil {
			return fmt.Errorf("pod %s/%s: %w", pod.GetNamespace(), pod.GetName(), err)
		}
		recorder.Add(ctx, root)
		return nil
	})
	if err != nil {
		return nil, err
	}
	text, err := yaml.Marshal(recorder.Record())
	return append([]byte("---\n"), text...), err
}
