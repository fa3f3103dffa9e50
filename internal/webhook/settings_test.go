package webhook

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/settings"
)

// fakeStore is a settingsStore shared by several replicas.
type fakeStore struct {
	mutex sync.Mutex
	text  []byte
}

func (r *fakeStore) Keep(text []byte) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.text = text
}

func (r *fakeStore) Recall(context.Context) ([]byte, error) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.text == nil {
		return nil, errors.New("nothing is kept")
	}
	return r.text, nil
}

// replica is the part of a webhook replica that loads settings.
type replica struct {
	*mountedSettings
	used     chan settings.Mode
	reported chan string
}

func newReplica(t *testing.T, directory string, last settingsStore) replica {
	t.Helper()
	d := replica{used: make(chan settings.Mode, 10), reported: make(chan string, 10)}
	names := pipeline.Names()
	d.mountedSettings = &mountedSettings{
		file: filepath.Join(directory, "settings.yaml"), names: func() *settings.Names { return &names },
		use: func(s settings.Settings) { d.used <- s.Mode }, warn: func(message string) { d.reported <- message },
		last: last, broken: NewMetrics().settingsBroken, log: slog.New(slog.DiscardHandler),
	}
	return d
}

// run reloads the file when it changes, until the test ends.
func (d replica) run(t *testing.T) {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- d.Start(ctx) }()
	t.Cleanup(func() {
		stop()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
}

func next[T any](t *testing.T, from chan T) T {
	t.Helper()
	select {
	case got := <-from:
		return got
	case <-time.After(time.Minute):
		t.Fatal("timed out")
		panic("unreachable")
	}
}

// mounted returns a directory with a settings file, laid out as the kubelet does.
func mounted(t *testing.T, text string) string {
	t.Helper()
	directory := t.TempDir()
	mount(t, directory, "1", "settings.yaml", text)
	if err := os.Symlink("..data/settings.yaml", filepath.Join(directory, "settings.yaml")); err != nil {
		t.Fatal(err)
	}
	return directory
}

func TestInvalidSettingsKeepTheLastValidOnes(t *testing.T) {
	directory, last := mounted(t, "mode: shadow"), &fakeStore{}
	servers := []replica{newReplica(t, directory, last), newReplica(t, directory, last)}
	for _, server := range servers {
		if s, err := server.initial(t.Context()); err != nil || s.Mode != settings.Shadow {
			t.Fatalf("initial mode is %s, %v", s.Mode, err)
		}
		server.run(t)
	}
	mount(t, directory, "2", "settings.yaml", "actions: {}\nmode: enforced")
	for _, server := range servers {
		if reported := next(t, server.reported); !strings.Contains(reported, `settings.yaml:2:7: "enforced" is not allowed here`) {
			t.Errorf("recorded %q", reported)
		}
		if broken := testutil.ToFloat64(server.broken); broken != 1 {
			t.Errorf("the metric is %v while the settings are broken", broken)
		}
	}
	mount(t, directory, "3", "settings.yaml", "mode: enforce")
	for _, server := range servers {
		if used := next(t, server.used); used != settings.Enforce {
			t.Errorf("%s is in use", used)
		}
		if broken := testutil.ToFloat64(server.broken); broken != 0 {
			t.Errorf("the metric is %v with valid settings", broken)
		}
	}
	if string(last.text) != "mode: enforce" {
		t.Errorf("stored %q as the last valid settings", last.text)
	}
}

func TestStartupFallsBackToTheLastValidSettings(t *testing.T) {
	directory := mounted(t, "mode: enforced")
	last := &fakeStore{}
	if _, err := newReplica(t, directory, last).initial(t.Context()); err == nil || !strings.Contains(err.Error(), `settings.yaml:1:7: "enforced"`) {
		t.Errorf("without stored settings: got %v", err)
	}
	// The stored settings refer to a custom rule that has been removed.
	last.Keep([]byte("mode: shadow\nactions: {rules: {gone/rule: deny}}"))
	server := newReplica(t, directory, last)
	s, err := server.initial(t.Context())
	if err != nil || s.Mode != settings.Shadow || s.Actions.Rules["gone/rule"] == "" {
		t.Errorf("initial settings are %+v, %v", s, err)
	}
	if reported := next(t, server.reported); !strings.Contains(reported, "enforced") {
		t.Errorf("recorded %q", reported)
	}
	if broken := testutil.ToFloat64(server.broken); broken != 1 {
		t.Errorf("the metric is %v while the settings are broken", broken)
	}
	server.run(t)
	mount(t, directory, "2", "settings.yaml", "mode: 'off'")
	if used := next(t, server.used); used != settings.Off {
		t.Errorf("%s is in use", used)
	}
	last.Keep([]byte("mode: unreadable"))
	mount(t, directory, "3", "settings.yaml", "[")
	if _, err := newReplica(t, directory, last).initial(t.Context()); err == nil || strings.Contains(err.Error(), "unreadable") {
		t.Errorf("the error is about the last settings: %v", err)
	}
}

func TestMissingSettingsFileIsLoadedWhenCreated(t *testing.T) {
	directory, last := t.TempDir(), &fakeStore{text: []byte("mode: shadow")}
	server := newReplica(t, directory, last)
	if s, err := server.initial(t.Context()); err != nil || s.Mode != settings.Shadow {
		t.Fatalf("initial mode is %s, %v", s.Mode, err)
	}
	server.run(t)
	if err := os.WriteFile(server.file, []byte("mode: enforce"), 0o600); err != nil {
		t.Fatal(err)
	}
	if used := next(t, server.used); used != settings.Enforce {
		t.Errorf("%s is in use", used)
	}
}
