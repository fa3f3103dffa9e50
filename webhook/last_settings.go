package webhook

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/settings"
)

// The keys of that ConfigMap. What has another format is of another version of Sluice, and of
// no use to this one.
const (
	formatKey = "format"
	format    = "1"
)

// lastAgain is how long a write that failed waits for the next attempt.
const lastAgain = time.Minute

// lastSettings keeps a text in a ConfigMap, which all servers share. It is there from the
// installation on, so that no server needs the right to create one.
type lastSettings struct {
	client client.Client
	key    client.ObjectKey
	log    *slog.Logger
	given  chan []byte
}

func newLastSettings(config *rest.Config, key client.ObjectKey, log *slog.Logger) (*lastSettings, error) {
	c, err := kube.NewClient(config)
	if err != nil {
		return nil, fmt.Errorf("preparing to keep the last settings: %w", err)
	}
	return &lastSettings{client: c, key: key, log: log, given: make(chan []byte, 1)}, nil
}

// Recall returns the text that is kept.
func (l *lastSettings) Recall(ctx context.Context) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, kube.RequestTimeout)
	defer cancel()
	kept := &corev1.ConfigMap{}
	if err := l.client.Get(ctx, l.key, kept); err != nil {
		return nil, fmt.Errorf("reading the ConfigMap %s: %w", l.key, err)
	}
	text, ok := kept.Data[settings.ConfigMapKey]
	switch written := kept.Data[formatKey]; {
	case !ok:
		return nil, fmt.Errorf("the ConfigMap %s holds none", l.key)
	case written != format:
		return nil, fmt.Errorf("the ConfigMap %s has format %q, and this version reads %q", l.key, written, format)
	}
	return []byte(text), nil
}

// Keep replaces the text as soon as the API server takes it. Only one at a time may call.
func (l *lastSettings) Keep(text []byte) {
	select {
	case <-l.given: // it is outdated before it was written
	default:
	}
	l.given <- text
}

// Start writes what it is given until the context ends. What fails is tried again, and told
// once.
func (l *lastSettings) Start(ctx context.Context) error {
	var text []byte
	var again <-chan time.Time
	told := false
	for {
		select {
		case <-ctx.Done():
			return nil
		case text = <-l.given:
		case <-again:
		}
		err := l.write(ctx, text)
		if again = nil; err != nil && ctx.Err() == nil {
			again = time.After(lastAgain)
			if !told {
				l.log.Warn("the settings are not kept for the next start, which will fail if they are broken then: install Sluice again, which grants the rights",
					"configMap", l.key.String(), "error", err)
			}
		}
		told = err != nil
	}
}

// NeedLeaderElection says that every replica keeps what it uses.
func (l *lastSettings) NeedLeaderElection() bool { return false }

func (l *lastSettings) write(ctx context.Context, text []byte) error {
	ctx, cancel := context.WithTimeout(ctx, kube.RequestTimeout)
	defer cancel()
	kept := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1", "kind": "ConfigMap",
		"metadata": map[string]any{"namespace": l.key.Namespace, "name": l.key.Name},
		"data":     map[string]any{formatKey: format, settings.ConfigMapKey: string(text)},
	}}
	return l.client.Apply(ctx, client.ApplyConfigurationFromUnstructured(kept), client.FieldOwner("sluice-settings"), client.ForceOwnership)
}
