package docs

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var guideBlock = regexp.MustCompile("(?ms)^ *```(sh|yaml)\n(.*?)\n *```$")

// TestStrimziGuideLeadsToRolesInEightCommands runs the guide's sluice commands on testdata/strimzi,
// which stands in for the cluster.
func TestStrimziGuideLeadsToRolesInEightCommands(t *testing.T) {
	_, guide, _ := strings.Cut(Files(t, `^docs/strimzi\.md$`)["docs/strimzi.md"], "\n## From KafkaUsers to Roles\n")
	guide, _, _ = strings.Cut(guide, "\n##")
	blocks := map[string][]string{}
	for _, block := range guideBlock.FindAllStringSubmatch(guide, -1) {
		for line := range strings.Lines(block[2]) {
			blocks[block[1]] = append(blocks[block[1]], strings.TrimSpace(line))
		}
	}
	commands, edits := blocks["sh"], blocks["yaml"]
	if len(commands) == 0 || len(commands) > 8 || strings.ContainsAny(strings.Join(commands, ""), "|;&(`") || len(edits) != 2 {
		t.Fatalf("want at most eight simple commands, a listener and the settings, got %q and %q", commands, edits)
	}

	shell := newShell(t)
	resource, err := os.ReadFile("testdata/strimzi/kafka.yaml")
	if err = errors.Join(err,
		os.CopyFS(shell.dir, os.DirFS("testdata/strimzi")),
		os.WriteFile(filepath.Join(shell.dir, "kafka.yaml"), []byte(strings.Replace(string(resource), "# more listeners", edits[0], 1)), 0o644),
		os.WriteFile(filepath.Join(shell.dir, "identity.yaml"), []byte(edits[1]), 0o644),
	); err != nil {
		t.Fatal(err)
	}
	run := func(line string, exitCode int) string {
		t.Helper()
		output := shell.replay(t, "$ "+line+"\n")
		if shell.exitCode != exitCode {
			t.Fatalf("exit code %d:\n%s", shell.exitCode, output)
		}
		return output
	}
	offline := strings.NewReplacer("install --wait", "install --dry-run", "acl translate", "acl translate -f kafka.yaml -f users.yaml -f clients.yaml",
		"--live", "-f kafka.yaml -f roles.yaml -f clients.yaml")
	for _, line := range commands {
		if strings.HasPrefix(line, "sluice ") {
			run(offline.Replace(line), 0)
		}
	}

	if output := run("sluice check kafka.yaml users.yaml roles.yaml", 0); !strings.Contains(output, "no findings") {
		t.Error(output)
	}
	const after = " -f kafka.yaml -f roles.yaml -f clients.yaml --to events-kafka-bootstrap.kafka:9094"
	run("sluice can-i consume orders --group billing --as kafka/billing"+after, 0)
	run("sluice can-i produce orders --as kafka/billing"+after, 1)
	run("sluice can-i read topic orders.private --as kafka/billing"+after, 1)
}
