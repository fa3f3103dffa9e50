package webhook

import (
	"bytes"
	"context"
	"log/slog"
	"path/filepath"
	"sync"

	"github.com/fsnotify/fsnotify"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/sluice-dev/sluice/settings"
)

// mountedSettings loads a settings file and reloads it when it changes. If the file is invalid, the
// last valid settings stay in use.
type mountedSettings struct {
	file string
	// names returns the names that the settings may refer to.
	names func() *settings.Names
	// use receives valid settings, and warn reports an invalid file.
	use  func(settings.Settings)
	warn func(message string)
	// last stores the last valid settings for the next start. It may be nil.
	last settingsStore
	// broken is 1 while the file is invalid.
	broken prometheus.Gauge
	log    *slog.Logger

	mutex sync.Mutex
	// seen is the content and error of the file when it was last reported.
	seen *seenSettings
}

type seenSettings struct {
	text     []byte
	parseErr string
}

// settingsStore persists the settings text across restarts.
type settingsStore interface {
	// Keep stores the text asynchronously.
	Keep(text []byte)
	// Recall returns the stored text.
	Recall(ctx context.Context) (text []byte, err error)
}

// initial returns the settings to start with, falling back to the last valid ones if the file is
// invalid. If there is no fallback, it returns the file's error.
func (m *mountedSettings) initial(ctx context.Context) (settings.Settings, error) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	parsed, parseErr := m.read()
	if parseErr == nil {
		return *parsed, nil
	}
	if m.last == nil {
		return settings.Settings{}, parseErr
	}
	text, err := m.last.Recall(ctx)
	var before settings.Settings
	if err == nil {
		// They may refer to a rule that has been removed since.
		names := *m.names()
		names.Unread = true
		before, err = settings.Parse(text, "last settings", names)
	}
	if err != nil {
		m.log.Error("cannot fall back to the last valid settings", "error", err)
		return settings.Settings{}, parseErr
	}
	m.log.Warn("using the last valid settings", "file", m.file)
	return before, nil
}

// load reloads the file. If it is invalid, the current settings stay in use.
func (m *mountedSettings) load() {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	if parsed, err := m.read(); err == nil && parsed != nil {
		m.use(*parsed)
	}
}

// read parses the file and reports the result. If neither the content nor the error has changed
// since the last call, it reports nothing and returns nil settings.
func (m *mountedSettings) read() (*settings.Settings, error) {
	var parsed settings.Settings
	text, err := settings.ReadFile(m.file)
	if err == nil {
		parsed, err = settings.Parse(text, m.file, *m.names())
	}
	now := seenSettings{text: text}
	if err != nil {
		now.parseErr = err.Error()
	}
	if m.seen != nil && m.seen.parseErr == now.parseErr && bytes.Equal(m.seen.text, text) {
		return nil, err
	}
	m.seen = &now
	if err != nil {
		m.broken.Set(1)
		m.log.Error("failed to load settings", "file", m.file, "error", err)
		m.warn(err.Error())
		return nil, err
	}
	m.broken.Set(0)
	m.log.Info("loaded settings", "file", m.file)
	if m.last != nil {
		m.last.Keep(text)
	}
	return &parsed, nil
}

// Start reloads the file when it changes, until the context is canceled.
func (m *mountedSettings) Start(ctx context.Context) error {
	return watchFiles(ctx, m.log, m.load, func(watcher *fsnotify.Watcher) error {
		return watcher.Add(filepath.Dir(m.file)) // the file itself may be missing
	})
}

// NeedLeaderElection returns false, because every replica loads the settings.
func (m *mountedSettings) NeedLeaderElection() bool { return false }
