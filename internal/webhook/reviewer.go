package webhook

import (
	"context"
	"log/slog"
	"sync/atomic"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// reviewer runs each review with the settings that are current when it starts.
type reviewer struct {
	state surroundings.Surroundings
	// initialSettings holds the settings at startup.
	initialSettings settings.Settings
	// image is the webhook's own image, the default for identity.image.
	image string
	// zoneless is Options.Zoneless.
	zoneless bool
	log      *slog.Logger
	inUse    atomic.Pointer[pipeline.Pipeline]
}

// checkSettings validates a settings file that has no fallback, before connecting to the cluster.
func checkSettings(options *Options) error {
	if options.SettingsFile == "" || options.SettingsConfigMap != "" {
		return nil
	}
	names := pipeline.Names()
	names.Unread = len(options.Policies) > 0
	_, err := settings.Load(options.SettingsFile, names)
	return err
}

// setUpReviewer loads the rules and settings and returns a reviewer that uses them. Once the
// manager has started, both are reloaded when they change.
func setUpReviewer(ctx context.Context, config *rest.Config, m manager.Manager, options *Options, counters *Metrics) (*surroundings.Cluster, *reviewer, error) {
	rules := pipeline.New(settings.Default(), surroundings.None{}) // the reviewing pipelines share this one's rules
	custom := newCustomRules(options.Policies, counters.policiesBroken, rules.Use, func(message string) {
		warnOnOwnPod(m, options, "PoliciesBroken", "ReadPolicies", message)
	}, options.Logger)
	custom.load()
	mounted := &mountedSettings{
		file: options.SettingsFile, names: custom.names.Load, broken: counters.settingsBroken, log: options.Logger,
		warn: func(message string) { warnOnSettings(ctx, m, options, message) },
	}
	var started []manager.Runnable
	if options.SettingsConfigMap != "" {
		last, err := newLastSettings(config, client.ObjectKey{Namespace: options.Namespace, Name: options.SettingsConfigMap + settings.LastSuffix}, options.Logger)
		if err != nil {
			return nil, nil, err
		}
		mounted.last = last
		started = append(started, last)
	}
	initialSettings := options.fixedSettings()
	if mounted.file != "" {
		var err error
		if initialSettings, err = mounted.initial(ctx); err != nil {
			return nil, nil, err
		}
	}
	state, err := surroundings.NewCluster(config, initialSettings.Mesh.RootNamespace, surroundings.Moment, options.Logger)
	if err != nil {
		return nil, nil, err
	}
	r := newReviewer(rules, state, initialSettings, options.Image, options.Logger)
	r.zoneless = options.Zoneless
	started = append(started, state)
	if mounted.file != "" {
		mounted.use = r.applySettings
		started = append(started, mounted)
	}
	if len(options.Policies) > 0 {
		custom.use = func(bundles ...*policies.Bundle) {
			rules.Use(bundles...)
			if mounted.file != "" {
				mounted.load() // the settings may refer to rules that were added or removed
			}
		}
		started = append(started, custom)
	}
	for _, each := range started {
		if err := m.Add(each); err != nil {
			return nil, nil, err
		}
	}
	return state, r, nil
}

// newReviewer returns a reviewer that shares the rules of the given pipeline.
func newReviewer(rules *pipeline.Pipeline, state surroundings.Surroundings, initialSettings settings.Settings, image string, log *slog.Logger) *reviewer {
	r := &reviewer{state: state, initialSettings: initialSettings, image: image, log: log}
	r.inUse.Store(rules)
	r.applySettings(initialSettings)
	return r
}

// Review implements Reviewer.
func (r *reviewer) Review(ctx context.Context, request pipeline.Request) (pipeline.Result, error) {
	request.Zoneless = r.zoneless
	return r.inUse.Load().Review(ctx, request)
}

// applySettings switches subsequent reviews to the given settings.
func (r *reviewer) applySettings(s settings.Settings) {
	// The permission to read the mesh config is scoped to the initial namespace.
	if inUse := r.initialSettings.Mesh.RootNamespace; s.Mesh.RootNamespace != inUse {
		r.log.Warn("the change to mesh.rootNamespace takes effect after a restart; reinstall Sluice with it to grant permissions in that namespace",
			"inUse", inUse, "written", s.Mesh.RootNamespace)
		s.Mesh.RootNamespace = inUse
	}
	if workload.By(s.Catalogue()).MatchExpression() != workload.By(r.initialSettings.Catalogue()).MatchExpression() {
		r.log.Warn("the webhook configurations do not match the current distributions setting, so some pods are not reviewed; reinstall Sluice with these settings")
	}
	r.inUse.Store(r.inUse.Load().With(s.Effective(r.image), surroundings.WithSettings(r.state, s.Mesh)))
}
