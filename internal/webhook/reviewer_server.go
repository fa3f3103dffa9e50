package webhook

import (
	"context"
	"net/http"
	"slices"
	"sync"

	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/sluice-dev/sluice/internal/audit"
	"github.com/sluice-dev/sluice/internal/audit/reports"
	"github.com/sluice-dev/sluice/internal/kube/watch"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/internal/system/watched"
	"github.com/sluice-dev/sluice/internal/webhook/changes"
	"github.com/sluice-dev/sluice/surroundings"
)

// ReviewerOptions configures the reviewer.
type ReviewerOptions struct {
	Options
	// PodWebhook lists what the pod webhook receives, and Names has its configurations.
	PodWebhook []string
	Names      audit.Names
}

// RunReviewer is like Run for the server that reviews changes and audits the cluster.
func RunReviewer(ctx context.Context, options *ReviewerOptions) error {
	patches := slices.Contains(options.PodWebhook, changes.Pods)
	if !patches {
		options.Image = "" // as for sluice audit, which takes it from the pod webhook
	}
	found := reports.NewMetrics()
	if err := metrics.Registry.Register(found); err != nil {
		return err
	}
	defer metrics.Registry.Unregister(found)
	return run(ctx, &options.Options, func(ctx context.Context, s *server) (*parts, error) {
		client, err := watch.NewClient(s.config, s.Logger)
		if err != nil {
			return nil, err
		}
		rules, err := s.loadRules(ctx, func(string) (surroundings.Surroundings, error) { return surroundings.None{}, nil }) // each snapshot is the state
		if err != nil {
			return nil, err
		}
		inUse := rules.inUse.Load
		if !patches {
			inUse = withoutPatches(inUse)
		}
		cache := watched.New(client)
		reviewer := changes.NewReviewer(cache, client, inUse, options.PodWebhook)
		auditor := &reports.Auditor{Config: s.config, Client: client, Cache: cache, Pipeline: inUse, Names: options.Names, Namespace: s.Namespace, Metrics: found}
		for _, each := range []manager.Runnable{cache, reviewer, auditor} {
			if err := s.manager.Add(each); err != nil {
				return nil, err
			}
		}
		return &parts{
			handlers: map[string]http.Handler{ReviewPath: ChangeHandler(NewAdmission(nil, s.Namespace, s.counters, s.Logger), reviewer)},
			ready:    map[string]func(*http.Request) error{"cluster": boolCheck(reviewer.Ready, "the cluster has not been loaded yet")},
		}, nil
	})
}

// withoutPatches turns the mutators off, because no webhook will patch the pods of a template. Its result only
// changes when that of inUse does.
func withoutPatches(inUse func() *pipeline.Pipeline) func() *pipeline.Pipeline {
	var mutex sync.Mutex
	var from, unpatched *pipeline.Pipeline
	return func() *pipeline.Pipeline {
		mutex.Lock()
		defer mutex.Unlock()
		if p := inUse(); p != from {
			from, unpatched = p, p.WithMutators(false)
		}
		return unpatched
	}
}
