package cli

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/internal/cli/app"
)

func TestLoggerFormatAndLevel(t *testing.T) {
	var stderr bytes.Buffer
	a := &app.App{Stderr: &app.Screen{Writer: &stderr}}

	log := logger(a, "json", "warn")
	log.Info("too low")
	log.Warn("heard", "pod", "kafka-0")
	var line map[string]any
	if err := json.Unmarshal(stderr.Bytes(), &line); err != nil || line["msg"] != "heard" || line["pod"] != "kafka-0" {
		t.Errorf("%v in %s", err, stderr.String())
	}

	stderr.Reset()
	logger(a, "text", "debug").Debug("heard too")
	if !strings.Contains(stderr.String(), `level=DEBUG msg="heard too"`) {
		t.Error(stderr.String())
	}
}
