package e2e

// Proves: examples/identity

import (
	"flag"
	"fmt"
	"strings"
	"testing"
)

var releases = flag.String("releases", "", "`directory` with builds of earlier revisions; enables TestRoutineOperations, which must run alone")

// routineOperations run in this order on one cluster. The names and outcomes go into the proof.
var routineOperations = []struct {
	name    string
	run     func(*example, *testing.T)
	outcome string
}{
	{"Edit the pod template so that brokers lose identity", (*example).editTemplate,
		"for a Kafka tool in a probe, an excluded port and a disabled sidecar, `check` reports it and `kubectl apply` is denied; so is the pod, in a server-side dry run"},
	{"Create a broker that no Service selects", (*example).unselectedPod, "the pod is denied in a server-side dry run, and admitted with the override annotation"},
	{"Relabel the namespace to ambient and delete a broker", (*example).relabelToAmbient,
		"`plan` warns and `rollout restart` is denied; the replacement pod is denied with an Event, two brokers keep serving, and the third returns once the label is restored"},
	{"Install settings that break identity", (*example).installBadSettings, "`install` rejects `assumeProxy=false` and a trust domain that contradicts the mesh"},
	{"Add a broker pool under another service account", (*example).addPool, "`check` and a server-side dry run report `identity/node-not-super-user`"},
	{"Upgrade Sluice from 0.0 with its default image", (*example).upgradeDefaultImage, "`sluice install` upgrades the webhook, and a restarted broker gets the new plugin"},
	{"Upgrade Sluice from 0.1 with a pinned image", (*example).upgradePinnedImage, "`sluice install` is rejected until `--set image.tag=` names the new image"},
	{"Turn on client metrics", (*example).enableClientMetrics, "`plan` lists the brokers to restart"},
	{"Request two Secret rotations in a row", (*example).rotateTwice,
		"the second waits with an Event, and `identity secret --rotate` warns; after a rolling restart it proceeds by itself"},
	{"Rotate by hand despite the warning", (*example).recoverFromWrongSecret, "brokers reject new connections with `wrong-secret`; the runbook's commands recover them without a restart"},
	{"Upgrade Kafka from " + kafkaNewest + " to " + kafkaUpgrade, (*example).upgradeKafka, "the rolling update completes with client metrics on, and each node keeps its data"},
}

func TestRoutineOperations(t *testing.T) {
	if *releases == "" {
		t.Skip("run it with make e2e-operations")
	}
	e := startExample(t)
	var rows []string
	for _, operation := range routineOperations {
		if !t.Run(operation.name, func(t *testing.T) {
			operation.run(e, t)
			e.healthy(t)
			rows = append(rows, fmt.Sprintf("| %s | %s |\n", operation.name, operation.outcome))
		}) {
			return
		}
	}
	e.producer.nothingLost(t)
	t.Logf("the client without an ACL was denied %d times", e.denied.Load())
	if !t.Failed() && *proofFile != "" && len(rows) == len(routineOperations) {
		writeOperationsProof(t, rows)
	}
}

const operationsHeading = "\n## Routine operations\n"

const operationsSection = operationsHeading + `
` + "`make e2e-operations`" + ` writes this section when [TestRoutineOperations](../test/e2e/operations_test.go) passes. It ran with
%s.

The test applied [examples/identity](../examples/identity/README.md) unchanged, and did the following in order while one client produced numbered
records and a client without an ACL kept trying to. No acknowledged record was lost or duplicated, and the second client never wrote one.

| operation | outcome |
|---|---|
%s
The earlier revisions of Sluice were built from git history. Each was installed over the running Kafka cluster, and admitted one broker before
the upgrade. The Kafka images are the test cluster's stand-ins, with the released jars. The cluster has no ztunnel, so the ambient label only
removes the sidecar. Sluice was installed with ` + "`assumeProxy=true`" + `, because the proxy image has no release tag.
`

func writeOperationsProof(t *testing.T, rows []string) {
	t.Helper()
	versions, err := versionsOfCluster(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if err := writeSection(operationsHeading, fmt.Sprintf(operationsSection, versions, strings.Join(rows, ""))); err != nil {
		t.Fatal(err)
	}
}
