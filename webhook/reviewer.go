package webhook

import (
	"context"
	"log/slog"
	"sync/atomic"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// reviewer reviews by the settings that are in use when a review begins.
type reviewer struct {
	around surroundings.Surroundings
	// begun are the settings with which the server began.
	begun settings.Settings
	// image is the server's own, for settings that name none.
	image string
	// zoneless is as in Options.
	zoneless bool
	log      *slog.Logger
	inUse    atomic.Pointer[pipeline.Pipeline]
}

// checkSettings says what is wrong with settings for which there is no substitute, before any
// cluster is asked.
func checkSettings(options *Options) error {
	if options.SettingsFile == "" || options.SettingsConfigMap != "" {
		return nil
	}
	names := pipeline.Names()
	names.Unread = len(options.Policies) > 0
	_, err := settings.Load(options.SettingsFile, names)
	return err
}

// prepare reads the rules and the settings, and returns what reviews by them. Both are read
// again when they change, once the manager has started.
func prepare(ctx context.Context, config *rest.Config, m manager.Manager, options *Options, counted *Metrics) (*surroundings.Cluster, *reviewer, error) {
	rules := pipeline.New(settings.Default(), surroundings.None{}) // lends its rules to those that review
	teams := newTeamRules(options.Policies, counted.policiesBroken, rules.Use, func(message string) {
		warnAtPod(m, options, "PoliciesBroken", "ReadPolicies", message)
	}, options.Logger)
	teams.load()
	mounted := &mountedSettings{
		file: options.SettingsFile, names: teams.names.Load, broken: counted.settingsBroken, log: options.Logger,
		tell: func(message string) { warnOfSettings(ctx, m, options, message) },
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
	begun := settings.Default()
	if mounted.file != "" {
		var err error
		if begun, err = mounted.first(ctx); err != nil {
			return nil, nil, err
		}
	}
	around, err := surroundings.NewCluster(config, begun.Mesh.RootNamespace, surroundings.Moment, options.Logger)
	if err != nil {
		return nil, nil, err
	}
	r := newReviewer(rules, around, begun, options.Image, options.Logger)
	r.zoneless = options.Zoneless
	started = append(started, around)
	if mounted.file != "" {
		mounted.use = r.decide
		started = append(started, mounted)
	}
	if len(options.Policies) > 0 {
		teams.use = func(bundles ...*policies.Bundle) {
			rules.Use(bundles...)
			if mounted.file != "" {
				mounted.load() // which rules there are decides which they may name
			}
		}
		started = append(started, teams)
	}
	for _, each := range started {
		if err := m.Add(each); err != nil {
			return nil, nil, err
		}
	}
	return around, r, nil
}

// newReviewer returns a reviewer that has the rules of a pipeline.
func newReviewer(rules *pipeline.Pipeline, around surroundings.Surroundings, begun settings.Settings, image string, log *slog.Logger) *reviewer {
	r := &reviewer{around: around, begun: begun, image: image, log: log}
	r.inUse.Store(rules)
	r.decide(begun)
	return r
}

// Review takes one object through.
func (r *reviewer) Review(ctx context.Context, request pipeline.Request) (pipeline.Result, error) {
	request.Zoneless = r.zoneless
	return r.inUse.Load().Review(ctx, request)
}

// decide makes the next reviews go by these settings.
func (r *reviewer) decide(s settings.Settings) {
	// The right to read the mesh configuration is one for this namespace.
	if begun := r.begun.Mesh.RootNamespace; s.Mesh.RootNamespace != begun {
		r.log.Warn("mesh.rootNamespace is used from the next start on: install Sluice again with it, which grants the rights there",
			"inUse", begun, "written", s.Mesh.RootNamespace)
		s.Mesh.RootNamespace = begun
	}
	if workload.By(s.Catalogue()).MatchExpression() != workload.By(r.begun.Catalogue()).MatchExpression() {
		r.log.Warn("the API server does not send all pods of distributions yet: install Sluice again with them, which says so in its webhook configurations")
	}
	r.inUse.Store(r.inUse.Load().With(s.Effective(r.image), surroundings.WithSettings(r.around, s.Mesh)))
}
