package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// broker is a manifest that depends on nothing in this repository.
const broker = `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kafka, namespace: streams}
spec:
  serviceName: kafka
  selector: {matchLabels: {app: kafka}}
  template:
    metadata: {labels: {app: kafka, sidecar.istio.io/inject: "true"}}
    spec:
      containers:
        - {name: kafka, image: apache/kafka:4.1.0}
`

// works checks that a binary works outside the repository.
func works(t *testing.T, program, version string) {
	t.Helper()
	directory := t.TempDir()
	if err := os.WriteFile(filepath.Join(directory, "kafka.yaml"), []byte(broker), 0o600); err != nil {
		t.Fatal(err)
	}
	demo := exec.CommandContext(t.Context(), program, "demo")
	demo.Dir = directory
	output, err := demo.CombinedOutput()
	if wantAll(t, string(output), "holdApplicationUntilProxyStarts", "denied"); err != nil {
		t.Errorf("sluice demo: %v", err)
	}
	for arguments, has := range map[string]string{
		"version":                              "sluice " + version + " (",
		"inject kafka.yaml":                    "holdApplicationUntilProxyStarts",
		"check --as-written --fail-on never .": "mesh/app-before-proxy",
		"explain quorum-listen/set":            "quorum",
		"install --dry-run":                    "ghcr.io/sluice-dev/sluice:" + version,
		"policies list":                        "mesh/app-before-proxy",
		"identity filter --port 9092":          "EnvoyFilter",
	} {
		command := exec.CommandContext(t.Context(), program, strings.Fields(arguments)...)
		command.Dir = directory
		if said, err := command.CombinedOutput(); err != nil || !strings.Contains(string(said), has) {
			t.Errorf("sluice %s: %v, without %q:\n%s", arguments, err, has, said)
		}
	}
}

// go install fetches a tagged version, here from a copy of this repository.
func TestGoInstallGivesAWorkingProgram(t *testing.T) {
	if testing.Short() {
		t.Skip("this compiles the whole module again")
	}
	home, version := t.TempDir(), sourceVersion(t)
	repository, programs := filepath.Join(home, "sluice.git"), filepath.Join(home, "bin")
	run := func(environment []string, arguments ...string) string {
		t.Helper()
		command := exec.CommandContext(t.Context(), arguments[0], arguments[1:]...)
		command.Dir = home
		command.Env = append(os.Environ(), environment...)
		said, err := command.Output()
		if err != nil {
			t.Fatalf("%q: %v\n%s", arguments, err, said)
		}
		return strings.TrimSpace(string(said))
	}
	root, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	run(nil, "git", "clone", "--quiet", "--bare", root, repository)
	run(nil, "git", "-C", repository, "tag", "--force", version)
	run([]string{
		"GIT_CONFIG_COUNT=1", "GIT_CONFIG_KEY_0=url.file://" + repository + ".insteadOf", "GIT_CONFIG_VALUE_0=https://github.com/sluice-dev/sluice",
		// A separate module cache keeps this copy out of the real one, which serves as its
		// proxy.
		"GOPRIVATE=github.com/sluice-dev/sluice", "GOSUMDB=off", "GOMODCACHE=" + filepath.Join(home, "modules"),
		"GOPROXY=file://" + filepath.Join(run(nil, "go", "env", "GOMODCACHE"), "cache", "download") + "," + run(nil, "go", "env", "GOPROXY"),
		"GOFLAGS=-modcacherw " + run(nil, "go", "env", "GOFLAGS"), "CGO_ENABLED=0", "GOWORK=off", "GOBIN=" + programs,
	}, "go", "install", "github.com/sluice-dev/sluice@"+version)
	works(t, filepath.Join(programs, "sluice"), version)
}
