package webhook

import (
	"context"
	"log/slog"
	"sync/atomic"

	"github.com/fsnotify/fsnotify"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/sluice-dev/sluice/internal/rules/rulelint"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/settings"
)

// customRules loads mounted rule bundles and reloads them when they change.
type customRules struct {
	paths []string
	// use receives the loaded bundles, and warn reports an invalid one.
	use  func(...*policies.Bundle)
	warn func(message string)
	log  *slog.Logger
	// broken is 1 while any mounted bundle is invalid.
	broken prometheus.Gauge
	// working holds the last valid bundle for each path.
	working map[string]*policies.Bundle
	// names holds the names that settings may refer to.
	names atomic.Pointer[settings.Names]
}

func newCustomRules(paths []string, broken prometheus.Gauge, use func(...*policies.Bundle), warn func(string), log *slog.Logger) *customRules {
	return &customRules{paths: paths, broken: broken, use: use, warn: warn, log: log, working: map[string]*policies.Bundle{}}
}

// load reads all bundles. If one is invalid, its last valid version stays in use.
func (t *customRules) load() {
	t.broken.Set(0)
	var all []*policies.Bundle
	names := pipeline.Names()
	for _, path := range t.paths {
		read, err := policies.Load(path)
		if err != nil {
			t.broken.Set(1)
			names.Unread = true
			t.log.Error("failed to load policies", "path", path, "error", err, "inUse", t.working[path] != nil)
			t.warn(err.Error())
		} else {
			t.working[path] = read
			t.log.Info("loaded policies", "path", path, "rules", len(read.Rules()))
			for _, warning := range rulelint.Warnings(read) {
				t.log.Warn("a custom rule cannot work as written", "path", path, "warning", warning)
			}
		}
		if working := t.working[path]; working != nil {
			all = append(all, working)
		}
	}
	names.Rules = func() []string { return policies.NamesWith(all) }
	t.names.Store(&names)
	t.use(all...)
}

// Start reloads the bundles when they change, until the context is canceled.
func (t *customRules) Start(ctx context.Context) error {
	return watchFiles(ctx, t.log, t.load, func(watcher *fsnotify.Watcher) error {
		for _, path := range t.paths {
			if err := watchAll(watcher, path); err != nil {
				return err
			}
		}
		return nil
	})
}

// NeedLeaderElection returns false, because every replica loads the bundles.
func (t *customRules) NeedLeaderElection() bool { return false }
