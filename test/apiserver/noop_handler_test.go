package apiserver

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"

	"github.com/go-logr/logr"
	ctrllog "sigs.k8s.io/controller-runtime/pkg/log"
	ctrlwebhook "sigs.k8s.io/controller-runtime/pkg/webhook"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/sluice-dev/sluice/webhook"
)

const (
	// measure is set by make bench, to compare latency with a no-op handler.
	measure = "SLUICE_BENCH"
	// asNoOpHandler makes the test binary run the no-op handler. Its arguments are the address and the
	// certificate directory.
	asNoOpHandler = "SLUICE_TEST_AS_NOTHING"
)

func measured() bool { return os.Getenv(measure) != "" }

// runNoOpHandler serves a controller-runtime webhook that admits every pod.
func runNoOpHandler() int {
	ctrllog.SetLogger(logr.Discard())
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	host, port, err := net.SplitHostPort(os.Args[1])
	number, wrong := strconv.Atoi(port)
	if err := errors.Join(err, wrong); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 2
	}
	server := ctrlwebhook.NewServer(ctrlwebhook.Options{Host: host, Port: number, CertDir: os.Args[2]})
	server.Register(webhook.MutatePath, &admission.Webhook{Handler: admission.HandlerFunc(func(context.Context, admission.Request) admission.Response {
		return admission.Allowed("")
	})})
	if err := server.Start(ctx); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return 0
}

// startNoOpHandler runs the no-op handler behind a balancer, and returns a caller for it.
func startNoOpHandler(t *testing.T) *caller {
	t.Helper()
	s := newServed(t, "nothing")
	s.certify(t, 1)
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	s.process = exec.Command(program, s.listen, filepath.Dir(s.certificate))
	s.process.Env = append(os.Environ(), asNoOpHandler+"=1")
	// Its only output is about the balancer's early connections.
	s.process.Stderr = nil
	if err := s.process.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		s.stop()
		_ = s.process.Wait() // the exit status is irrelevant
	})
	b := newBalancer(t)
	b.replicas = []*served{s}
	c := newCallerOf(b, `"allowed":true`)
	bundle, err := os.ReadFile(s.certificate)
	if err != nil {
		t.Fatal(err)
	}
	c.bundle.Store(&bundle)
	body := reviewOf(t, "nothing")
	eventually(t, "the handler that does nothing", func(ctx context.Context) error { return c.call(ctx, body, false) })
	return c
}
