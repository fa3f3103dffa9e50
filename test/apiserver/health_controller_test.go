package apiserver

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/internal/ops/health"
)

// The controller runs as a process with the chart's config and permissions. It finds no Service for Kafka.
func TestVerifyReportsTheRoundsOfTheRealController(t *testing.T) {
	w := installWatched(t)
	namespace := w.namespaceOf(t, nil)
	w.setPodsReady(t, w.namespace, corev1.ConditionTrue)
	w.setPodsReady(t, w.controller, corev1.ConditionTrue)
	var config corev1.ConfigMap
	if err := plane.client.Get(t.Context(), client.ObjectKey{Namespace: w.namespace, Name: w.controller}, &config); err != nil {
		t.Fatal(err)
	}
	w.runController(t, config.Data["config.yaml"])

	asked(t, "verify --wait 2m --mutating-configuration "+w.configuration, namespace, w.admin, "waiting for Kafka cluster ledger", 0)

	runPod(t, kraftPod(w.kafka), 1, nil)
	reader, err := kube.NewClient(plane.config)
	if err != nil {
		t.Fatal(err)
	}
	eventually(t, "the failure", func(ctx context.Context) error {
		if state := health.Check(ctx, reader, w.configuration, time.Now()); len(state.Failures()) < 2 {
			return fmt.Errorf("the state is %+v", state)
		}
		return nil
	})
	w.both(t, namespace, "has never applied the Roles to Kafka cluster events: no Service in namespace "+w.kafka, 1)
}

// runController starts the Roles controller with the chart's permissions, and returns its audit log.
func (w *watched) runController(t *testing.T, config string) *logBuffer {
	t.Helper()
	file := filepath.Join(t.TempDir(), "config.yaml")
	if err := os.WriteFile(file, []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	process := exec.CommandContext(t.Context(), program, "rbac-sync", "--config", file, "--namespace", w.namespace, "--name", w.controller, "--metrics=", "--health=",
		"--service-account", w.controller, "--kubeconfig", newServed(t, "system:serviceaccount:"+w.namespace+":"+w.controller).config)
	log := &logBuffer{}
	process.Stdout, process.Stderr = log, t.Output()
	process.Env = append(os.Environ(), asSluice+"=1")
	if err := process.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = process.Wait() }) // it is killed when the test ends
	return log
}
