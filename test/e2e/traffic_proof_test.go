package e2e

import (
	"fmt"
	"strings"
	"testing"
)

const trafficHeading = "\n## Connections\n"

const trafficSection = trafficHeading + `
` + "`make e2e` and `make e2e-connections`" + ` write this section when [TestCanConnectAgreesWithRealTraffic](../test/e2e/traffic_test.go) passes. It ran with
Kafka %s, %s.

In each of [%d scenarios](../test/e2e/traffic_scenarios_test.go), a franz-go client bootstrapped from a pod, and then asked every broker at its advertised address for the offset of a
partition that it leads. ` + "`sluice can-connect`" + ` answered from the live cluster, from the workloads with ` + "`sluice context export`" + `, and from the manifests alone.
The three answers were always the same, and there was no false yes and no false no.

| subject | client works | of these, yes | client fails | of these, no | unknown |
|---|--:|--:|--:|--:|--:|
%s
%sThe test cluster enforces NetworkPolicies with kube-network-policies; other network plugins were not tested. The clients always have valid credentials,
and do not verify host names. The scenarios were written by this project, so the share of unknown answers does not predict that of other clusters.
`

// A tally counts scenarios and their answers.
type tally struct{ working, yes, broken, no int }

func (c *tally) count(s scenario, answer string) {
	if s.want == reachesAll {
		c.working++
	} else {
		c.broken++
	}
	switch answer {
	case "yes":
		c.yes++
	case "no":
		c.no++
	}
}

func (c *tally) row(title string) string {
	return fmt.Sprintf("| %s | %d | %d | %d | %d | %d |\n", title, c.working, c.yes, c.broken, c.no, c.working+c.broken-c.yes-c.no)
}

// writeTrafficProof writes the figures of a full run, given the answer for each scenario.
func writeTrafficProof(t *testing.T, answers map[string]string) {
	t.Helper()
	versions, err := versionsOfCluster(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var total tally
	var rows strings.Builder
	var unknown []string
	for _, about := range trafficTopics {
		var part tally
		for _, s := range about.scenarios {
			name := about.name + "/" + s.name
			part.count(s, answers[name])
			total.count(s, answers[name])
			if answers[name] == "unknown" {
				unknown = append(unknown, "`"+name+"`")
			}
		}
		rows.WriteString(part.row(about.title))
	}
	listed := ""
	if len(unknown) > 0 {
		listed = "The answer was unknown for " + strings.Join(unknown, ", ") + ".\n\n"
	}
	section := fmt.Sprintf(trafficSection, kafkaNewest, versions, len(answers), rows.String()+total.row("**total**"), listed)
	if err := writeSection(trafficHeading, section); err != nil {
		t.Fatal(err)
	}
}
