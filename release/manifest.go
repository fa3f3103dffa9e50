package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
)

var oldestKubernetes = regexp.MustCompile(`(?m)^kubeVersion: ">=(\d+\.\d+)`)

// writeManifest writes install.yaml, the output of this version's sluice install --dry-run, and
// returns its path. It is rendered for the chart's oldest Kubernetes, so that every cluster accepts it.
func (r *release) writeManifest(ctx context.Context) (string, error) {
	about, err := os.ReadFile(filepath.Join(r.root, "charts", "sluice", "Chart.yaml"))
	if err != nil {
		return "", err
	}
	oldest := oldestKubernetes.FindSubmatch(about)
	if oldest == nil {
		return "", fmt.Errorf("the chart's kubeVersion does not match %s", oldestKubernetes)
	}
	directory, err := os.MkdirTemp("", "sluice-release-")
	if err != nil {
		return "", err
	}
	defer func() { _ = os.RemoveAll(directory) }()
	program := filepath.Join(directory, "sluice.exe") // Windows needs the suffix, and others ignore it
	if err := build(ctx, r.root, ".", r.about.Version, runtime.GOOS, runtime.GOARCH, program); err != nil {
		return "", err
	}
	command := exec.CommandContext(ctx, program, "install", "--dry-run", "--kube-version", string(oldest[1]))
	command.Stderr = os.Stderr
	text, err := command.Output()
	if err != nil {
		return "", fmt.Errorf("rendering install.yaml: %w", err)
	}
	file := filepath.Join(r.out, "install.yaml")
	return file, os.WriteFile(file, text, 0o644)
}
