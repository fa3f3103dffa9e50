package reports

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/sluice-dev/sluice/internal/kube/watch"
)

// apis are the kinds of policy report, the preferred one first. A viewer that reads both would show each finding twice.
var apis = []schema.GroupKind{{Group: "openreports.io", Kind: "Report"}, {Group: "wgpolicyk8s.io", Kind: "PolicyReport"}}

// reportName is that of the report in each namespace, and managedBy the label that marks it as Sluice's.
const reportName, managedBy = "sluice", "app.kubernetes.io/managed-by"

// servedAPIs returns those of apis that the cluster has.
func servedAPIs(mapper meta.RESTMapper) (all []*meta.RESTMapping, _ error) {
	for _, kind := range apis {
		mapping, err := mapper.RESTMapping(kind)
		if err == nil {
			all = append(all, mapping)
		} else if !watch.IsMissing(err) {
			return nil, fmt.Errorf("looking for the API %s: %w", kind.Group, err)
		}
	}
	return all, nil
}

// store is the reports of one API, as they were listed.
type store struct {
	client  *watch.Client
	api     *meta.RESTMapping
	reports map[string]storedReport
}

type storedReport struct {
	content
	version string
}

// readStores lists the reports of each API that is served.
func readStores(ctx context.Context, client *watch.Client) (all []*store, _ error) {
	served, err := servedAPIs(client.Mapper)
	if err != nil {
		return nil, err
	}
	for _, api := range served {
		s := &store{client: client, api: api, reports: map[string]storedReport{}}
		if err := s.read(ctx); err == nil {
			all = append(all, s)
		} else if !watch.IsMissing(err) { // the mapper remembers a CRD that was deleted
			return nil, fmt.Errorf("listing %s: %w", api.Resource.GroupResource(), err)
		}
	}
	return all, nil
}

func (s *store) read(ctx context.Context) error {
	for options := (metav1.ListOptions{FieldSelector: metav1.ObjectNameField + "=" + reportName, Limit: 20}); ; {
		page, err := s.client.Resource(s.api.Resource).List(ctx, options)
		if err != nil {
			return err
		}
		for i := range page.Items {
			report := storedReport{version: page.Items[i].GetResourceVersion()}
			if text, err := page.Items[i].MarshalJSON(); err == nil {
				_ = json.Unmarshal(text, &report.content) // other content is replaced
			}
			s.reports[page.Items[i].GetNamespace()] = report
		}
		if options.Continue = page.GetContinue(); options.Continue == "" {
			return nil
		}
	}
}

func (s *store) results() byNamespace {
	all := byNamespace{}
	for namespace, report := range s.reports {
		all[namespace] = report.Results
	}
	return all
}

// write makes the reports equal to the results, and sends no request for those that are.
func (s *store) write(ctx context.Context, all byNamespace) (failed error) {
	for namespace := range s.reports {
		if len(all[namespace]) == 0 {
			failed = errors.Join(failed, ignoreGone(s.client.Resource(s.api.Resource).Namespace(namespace).Delete(ctx, reportName, metav1.DeleteOptions{})))
		}
	}
	for namespace, results := range all {
		if wanted := contentOf(results); namespace != "" && !reflect.DeepEqual(wanted, s.reports[namespace].content) {
			if err := ignoreGone(s.put(ctx, namespace, wanted)); err != nil {
				failed = errors.Join(failed, fmt.Errorf("writing the report in namespace %s: %w", namespace, err))
			}
		}
	}
	return failed
}

func (s *store) put(ctx context.Context, namespace string, wanted content) error {
	report := &unstructured.Unstructured{}
	text, err := json.Marshal(wanted)
	if err == nil {
		err = json.Unmarshal(text, &report.Object)
	}
	if err != nil {
		return err
	}
	report.SetGroupVersionKind(s.api.GroupVersionKind)
	report.SetName(reportName)
	report.SetLabels(map[string]string{managedBy: source})
	reports := s.client.Resource(s.api.Resource).Namespace(namespace)
	if stored, exists := s.reports[namespace]; exists {
		report.SetResourceVersion(stored.version)
		_, err = reports.Update(ctx, report, metav1.UpdateOptions{FieldManager: source})
	} else {
		_, err = reports.Create(ctx, report, metav1.CreateOptions{FieldManager: source})
	}
	return err
}

// ignoreGone drops the errors for a namespace that is being deleted, and for a report that another replica has
// just written.
func ignoreGone(err error) error {
	if apierrors.IsNotFound(err) || apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) || apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause) {
		return nil
	}
	return err
}
