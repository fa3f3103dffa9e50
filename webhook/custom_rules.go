package webhook

import (
	"context"
	"log/slog"
	"sync/atomic"

	"github.com/fsnotify/fsnotify"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/settings"
)

// teamRules keeps rules in use that are mounted beside Sluice's own.
type teamRules struct {
	paths []string
	// use takes the bundles, and tell reports one that cannot be used.
	use  func(...*policies.Bundle)
	tell func(message string)
	log  *slog.Logger
	// broken says whether one of the bundles is not the one that is mounted.
	broken prometheus.Gauge
	// working are the last ones that could be used, by their paths.
	working map[string]*policies.Bundle
	// names are those that settings may name.
	names atomic.Pointer[settings.Names]
}

func newTeamRules(paths []string, broken prometheus.Gauge, use func(...*policies.Bundle), tell func(string), log *slog.Logger) *teamRules {
	return &teamRules{paths: paths, broken: broken, use: use, tell: tell, log: log, working: map[string]*policies.Bundle{}}
}

// load reads all bundles. One that is broken leaves the one before it in use.
func (t *teamRules) load() {
	t.broken.Set(0)
	var all []*policies.Bundle
	names := pipeline.Names()
	for _, path := range t.paths {
		read, err := policies.Load(path)
		if err != nil {
			t.broken.Set(1)
			names.Unread = true
			t.log.Error("policies not used", "path", path, "error", err, "inUse", t.working[path] != nil)
			t.tell(err.Error())
		} else {
			t.working[path] = read
			t.log.Info("policies in use", "path", path, "rules", len(read.Rules()))
		}
		if working := t.working[path]; working != nil {
			all = append(all, working)
		}
	}
	names.Rules = func() []string { return policies.NamesWith(all) }
	t.names.Store(&names)
	t.use(all...)
}

// Start reads the bundles again when they change, until the context ends.
func (t *teamRules) Start(ctx context.Context) error {
	return follow(ctx, t.log, t.load, func(watcher *fsnotify.Watcher) error {
		for _, path := range t.paths {
			if err := watchAll(watcher, path); err != nil {
				return err
			}
		}
		return nil
	})
}

// NeedLeaderElection says that every replica reads them.
func (t *teamRules) NeedLeaderElection() bool { return false }
