package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"
)

// programs are the paths of the compared tools. schemas is the kubernetes-validate wheel.
type programs struct {
	sluice, kubeconform, conftest, schemas string
}

// check is one way to check the generated manifests.
type check struct {
	name    string
	command []string
	// proof must occur in the output, to show that the tool read the input.
	proof string
}

// repositories are the manifest directories: Kafka only, a subset of that, and a mixed repository.
type repositories struct{ kafka, few, ordinary string }

func checks(p programs, of repositories, facts, schemas string) []check {
	sluice := func(name, manifests string) check {
		return check{name, []string{p.sluice, "check", manifests}, fmt.Sprintf("%d files, %d objects", manifestFiles, manifestObjects)}
	}
	kubeconform := func(name, manifests string) check {
		return check{name, []string{p.kubeconform, "-strict", "-summary", "-kubernetes-version", kubernetesVersion, "-schema-location", schemas, manifests},
			fmt.Sprintf("Valid: %d, Invalid: 0, Errors: 0", manifestObjects)}
	}
	return []check{
		{fewChecked, []string{p.sluice, "check", of.few}, fmt.Sprintf("%d files,", fewFiles)},
		sluice(sluiceCheck, of.kafka), kubeconform(kubeconformCheck, of.kafka),
		sluice(ordinaryCheck, of.ordinary), kubeconform(ordinaryKubeconform, of.ordinary),
		{conftestCheck, []string{p.conftest, "test", "--no-color", "-p", filepath.Join("..", "..", "policies", "rules"), facts},
			"FAIL - "},
	}
}

// measureChecks interleaves the tools' runs, so that background load affects all equally, and
// returns the medians by check name.
func measureChecks(ctx context.Context, p programs, e effort) (map[string]usage, error) {
	directory, err := os.MkdirTemp("", "sluice-bench-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(directory) }()
	in := repositories{filepath.Join(directory, "kafka"), filepath.Join(directory, "few"), filepath.Join(directory, "ordinary")}
	schemas := filepath.Join(directory, "schemas")
	for _, made := range []string{in.kafka, in.few, in.ordinary, schemas} {
		if err := os.Mkdir(made, 0o700); err != nil {
			return nil, err
		}
	}
	err = errors.Join(writeManifests(in.kafka, kafkaAlone, manifestFiles), writeManifests(in.few, kafkaAlone, fewFiles), writeManifests(in.ordinary, ordinary, manifestFiles))
	if err != nil {
		return nil, err
	}
	schemas, err = writeSchemas(schemas, p.schemas)
	if err != nil {
		return nil, fmt.Errorf("the schemas for kubeconform: %w", err)
	}
	facts := filepath.Join(directory, "facts.json")
	if err := writeFacts(ctx, p.sluice, in.kafka, facts); err != nil {
		return nil, fmt.Errorf("the facts for conftest: %w", err)
	}
	runs := map[string][]usage{}
	for range e.runs {
		for _, check := range checks(p, in, facts, schemas) {
			fmt.Fprintln(os.Stderr, "running "+check.name)
			used, err := check.run(ctx)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", check.name, err)
			}
			runs[check.name] = append(runs[check.name], used)
		}
	}
	medians := map[string]usage{}
	for name, all := range runs {
		medians[name] = usage{
			CPU:    time.Duration(medianOf(all, func(u usage) float64 { return float64(u.CPU) })),
			Wall:   time.Duration(medianOf(all, func(u usage) float64 { return float64(u.Wall) })),
			Memory: int64(medianOf(all, func(u usage) float64 { return float64(u.Memory) })),
		}
	}
	return medians, nil
}

// writeFacts writes the rules' input, so that conftest can evaluate the same facts.
func writeFacts(ctx context.Context, sluice, manifests, file string) error {
	facts, err := exec.CommandContext(ctx, sluice, "facts", "-o", "json", manifests).Output()
	if err != nil {
		return err
	}
	return os.WriteFile(file, facts, 0o600)
}

// run runs the program once. Exit code 1 means findings, for all three programs.
func (c check) run(ctx context.Context) (usage, error) {
	out, err := os.CreateTemp("", "sluice-bench-out-")
	if err != nil {
		return usage{}, err
	}
	defer func() { _ = errors.Join(out.Close(), os.Remove(out.Name())) }()
	var messages bytes.Buffer
	used, err := measure(ctx, c.command, out, &messages)
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.ExitCode() == 1 {
		err = nil
	}
	if err != nil {
		return usage{}, fmt.Errorf("%w\n%s", err, messages.Bytes())
	}
	return used, c.prove(out.Name(), messages.Bytes())
}

// prove checks the tool's output for the proof.
func (c check) prove(stdout string, stderr []byte) error {
	out, err := os.ReadFile(stdout)
	if err != nil {
		return err
	}
	if bytes.Contains(out, []byte(c.proof)) || bytes.Contains(stderr, []byte(c.proof)) {
		return nil
	}
	return fmt.Errorf("the output lacks %q, so the measurement is invalid:\n%.2000s%.2000s", c.proof, out, stderr)
}
