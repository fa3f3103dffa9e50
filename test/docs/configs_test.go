package docs

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// notRun is the sentence that marks a block, in the paragraph after it.
const notRun = "No test runs this example against Kafka."

var (
	// kafkaSetting matches Kafka's properties, their variables, and the fields of charts and operators for them.
	kafkaSetting = regexp.MustCompile(`(^|[^\w./-])((listener\.name|sasl|ssl|security\.(protocol|inter)|bootstrap\.servers|authorizer\.class|super\.users|advertised|` +
		`process\.roles|controller\.quorum|zookeeper\.connect|(broker|client)\.rack|group\.id|sluice\.(identity|clients|audit))[\w.]*"?\s*[=:]|` +
		`KAFKA_[A-Z_]+|(listeners|listenersConfig|readOnlyConfig|overrideConfiguration|[\w-]+\.properties):|type: internal)`)
	startedCall = regexp.MustCompile(`docs\.Started\(t, "([^"]+)", "([^"]+)"\)`)
)

// isConfig leaves out output, and the transcripts, which another test runs.
func (b block) isConfig() bool {
	return b.language == "properties" || !slices.Contains([]string{"text", "console", "mermaid"}, b.language) && kafkaSetting.MatchString(b.text)
}

func TestEveryConfigIsStartedOrMarked(t *testing.T) {
	started := map[string][]string{}
	for _, source := range Files(t, `^test/.*_test\.go$`) {
		for _, call := range startedCall.FindAllStringSubmatch(source, -1) {
			Started(t, call[1], call[2]) // most callers need servers, and would notice an edit much later
			started[call[1]] = append(started[call[1]], call[2])
		}
	}
	for name, page := range Files(t, `^(README|docs/.*)\.md$`) {
		for _, b := range blocksOf(page) {
			if strings.HasPrefix(name, "docs/cli/") && b.language == "" {
				continue // the output of --help
			}
			isStarted := slices.ContainsFunc(started[name], func(text string) bool { return strings.Contains(b.text, text) })
			switch marked := strings.Contains(b.after, notRun); {
			case isStarted && marked:
				t.Errorf("%s:%d: a test starts this block; remove %q", name, b.line, notRun)
			case b.isConfig() && !isStarted && !marked:
				t.Errorf("%s:%d: start this config in a test with docs.Started, or write %q in the paragraph after it", name, b.line, notRun)
			}
		}
	}
}

func TestConfigsAreRecognizedInAnyForm(t *testing.T) {
	for text, want := range map[string]bool{
		"```properties\nacks=all\n```":                             true,
		"1. Run:\n   ```sh\n   kcat -X sasl.mechanism=x\n   ```":   true,
		"```yaml\n- {name: KAFKA_NODE_ID, value: '1'}\n```":        true,
		"```go\nConfigMap{\"bootstrap.servers\": address}\n```":    true,
		"```sh\nkubectl get pods -l app.kubernetes.io/name=a\n```": false,
		"```text\nssl.client.auth=none\n```":                       false,
	} {
		if blocks := blocksOf(text); len(blocks) != 1 || blocks[0].isConfig() != want {
			t.Errorf("%q: got %+v, want a config: %t", text, blocks, want)
		}
	}
}
