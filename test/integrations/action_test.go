package integrations

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// action is the parsed action.yml.
type action struct {
	Inputs map[string]struct {
		Default string `json:"default"`
	} `json:"inputs"`
	Runs struct {
		Steps []struct {
			Run string            `json:"run"`
			Env map[string]string `json:"env"`
		} `json:"steps"`
	} `json:"runs"`
}

// act runs the action's script steps as GitHub's runner would: with the inputs substituted, in bash
// -e.
func act(t *testing.T, directory string, inputs map[string]string) (said, summary string, err error) {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(root, "action.yml"))
	if err != nil {
		t.Fatal(err)
	}
	var read action
	if err := yaml.Unmarshal(content, &read); err != nil {
		t.Fatal(err)
	}
	temporary := t.TempDir()
	var printed strings.Builder
	summary = filepath.Join(temporary, "summary.md")
	for _, step := range read.Runs.Steps {
		if step.Run == "" {
			continue
		}
		env := []string{"GITHUB_ACTION_PATH=" + absolute(t, root), "RUNNER_TEMP=" + temporary, "GITHUB_STEP_SUMMARY=" + summary}
		for name, expression := range step.Env {
			input := strings.TrimSuffix(strings.TrimPrefix(expression, "${{ inputs."), " }}")
			declared, ok := read.Inputs[input]
			if !ok {
				t.Fatalf("%s: no input %q", expression, input)
			}
			value, given := inputs[input]
			if !given {
				value = declared.Default
			}
			env = append(env, name+"="+value)
		}
		stdout, stderr, failed := in(directory, env, "bash", "--noprofile", "--norc", "-e", "-o", "pipefail", "-c", step.Run)
		printed.WriteString(stdout + stderr)
		if failed != nil {
			err = failed
			break
		}
	}
	written, _ := os.ReadFile(summary)
	return printed.String(), string(written), err
}

func TestTheActionMarksTheLinesOfAPullRequest(t *testing.T) {
	directory := written(t, map[string]string{"my manifests/kafka.yaml": example(t, "kafka.yaml")})
	said, summary, err := act(t, directory, map[string]string{"files": "my manifests\n", "sarif": "sluice.sarif"})
	if err == nil {
		t.Errorf("it passed:\n%s", said)
	}
	contains(t, said, "::error file=my manifests/kafka.yaml,line=40")
	contains(t, summary, "identity/anonymous-super-user")
	if _, err := os.Stat(filepath.Join(directory, "sluice.sarif")); err != nil {
		t.Error(err)
	}
}

func TestActionPassesValidManifests(t *testing.T) {
	directory := written(t, map[string]string{"zookeeper.yaml": example(t, "zookeeper.yaml"), "namespace.yaml": example(t, "namespace.yaml")})
	if said, _, err := act(t, directory, map[string]string{"files": "zookeeper.yaml", "context": "namespace.yaml"}); err != nil {
		t.Errorf("%v: %s", err, said)
	}
}

func TestActionReportsMissingCompanions(t *testing.T) {
	directory := written(t, map[string]string{"zookeeper.yaml": example(t, "zookeeper.yaml"), "namespace.yaml": example(t, "namespace.yaml")})
	said, _, err := act(t, directory, map[string]string{"files": "zookeeper.yaml", "context": "namespace.yaml", "complete": "true"})
	if err != nil {
		t.Errorf("%v: %s", err, said)
	}
	contains(t, said, "quorum/slow-election")
}
