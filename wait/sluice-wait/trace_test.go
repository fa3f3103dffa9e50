package main

import (
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	clientprobe "github.com/sluice-dev/sluice/internal/network/probe"
)

func TestTraceReportsAFailureAndExitsWithZero(t *testing.T) {
	server := httptest.NewUnstartedServer(nil)
	server.Config.ReadTimeout = 50 * time.Millisecond // a Kafka request has no end of line
	server.StartTLS()
	defer server.Close()
	address := server.Listener.Addr().String()
	code, stdout, _ := command(t.Context(), "trace", "--tls", "--", address)
	report, err := clientprobe.ParseReport([]byte(stdout))
	if code != 0 || err != nil || report.Bootstrap.Address != address || report.Bootstrap.Outcome != clientprobe.Failed {
		t.Errorf("exit code %d and %v for %s", code, err, stdout)
	}
}

func TestTraceRejectsBadArguments(t *testing.T) {
	for _, arguments := range []string{"trace", "trace no-port", "trace --fail a:1", "trace a:1 b:2"} {
		if code, stdout, stderr := command(t.Context(), strings.Fields(arguments)...); code != exitUsage || stdout != "" || stderr == "" {
			t.Errorf("%s: exit code %d, %q and %q", arguments, code, stdout, stderr)
		}
	}
}
