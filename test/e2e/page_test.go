package e2e

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/catalogue"
)

// The page has the same text whenever the same claims hold with the same versions: no
// dates, no durations.
const pageHead = `# Proof

Each claim has two halves: the world without Sluice, and with it. Both ran on a real cluster, and each waited for its own
evidence: a log line, an exit code, the kernel's word on a listening socket. Before anything fails, its proxy is ready and
has its certificate: what fails, fails in the mesh.

This page is written by ` + "`make e2e`" + `, once all of it holds. [test/e2e](../test/e2e/README.md) says how to run it on your own cluster.

It ran with %s; mutual TLS was STRICT throughout.

`

const tableHead = "| claim | without Sluice | with Sluice | tried with | test |\n|---|---|---|---|---|\n"

// strongest are the tests of the claims that the README has, too.
var strongest = []string{
	"TestZooKeeperElectsALeaderWhereTheProxyDeliversToLocalhost", "TestAColdStartIsInOrder/native", "TestRollingRestartIsControlled",
	"TestAServiceCalledKafkaIsNoSetting", "TestBrokersKnowServiceAccounts/three_nodes_that_are_broker_and_controller",
}

// writeProof writes the page, and the table in the README beside its directory.
func writeProof(ctx context.Context) error {
	if *proofFile == "" {
		return nil
	}
	parts, err := versionsOfCluster(ctx)
	if err != nil {
		return err
	}
	var page, table strings.Builder
	fmt.Fprintf(&page, pageHead+tableHead, parts)
	table.WriteString("| claim | without Sluice | with Sluice |\n|---|---|---|\n")
	if !routesShown || !attacksShown || !movedShown || !translatedShown {
		return errors.New("the routes, the attacks or the way over and back have not been shown")
	}
	slices.SortStableFunc(claims, func(a, b *claim) int {
		return cmp.Compare(slices.Index(subjects, a.subject), slices.Index(subjects, b.subject))
	})
	for _, c := range claims {
		if c.seen[without] == "" || c.seen[with] == "" {
			return fmt.Errorf("%s has not shown both halves", c.test)
		}
		fmt.Fprintf(&page, "| %s | %s | %s | %s | [%s](../test/e2e/%s) |\n", c.title, c.seen[without], c.seen[with], strings.Join(c.with, ", "), c.test, c.file)
		if slices.Contains(strongest, c.test) {
			fmt.Fprintf(&table, "| %s | %s | %s |\n", c.title, c.seen[without], c.seen[with])
		}
	}
	_, operations, err := splitProof()
	if err != nil {
		return err
	}
	if err := os.WriteFile(*proofFile, []byte(page.String()+identityPage()+routesPage()+strimziSection+notReproduced+operations), 0o644); err != nil {
		return err
	}
	return between(filepath.Join(filepath.Dir(*proofFile), "..", "README.md"), "proof", table.String())
}

const routesHead = `
## Routes

A route is the way by which a distribution takes a setting that its pod carries. Each of these was shown in a running pod: the
quorum's port was bound to the pod's own address without Sluice, and to all addresses with it, by the kernel's word.

| distribution | route |
|---|---|
`

const routesRest = `
The images are known by their names. Those of [test/cluster](../test/cluster/README.md) stand in for the official ones, and take the
variables that the official ones document.

The rest of the [catalogue](distributions.md) is shown by golden file only: %s.
`

// routesPage lists the routes that were shown, and the rows that have none of them.
func routesPage() string {
	var page strings.Builder
	page.WriteString(routesHead)
	var rest []string
	for _, row := range catalogue.BuiltIn().Distributions() {
		shown := false
		for _, r := range routes {
			if r.row == row.Name {
				fmt.Fprintf(&page, "| %s | %s |\n", row.Title, r.by)
				shown = true
			}
		}
		if !shown {
			rest = append(rest, row.Title)
		}
	}
	slices.Sort(rest)
	fmt.Fprintf(&page, routesRest, strings.Join(rest, ", "))
	return page.String()
}

const identityHead = `
## The identity that the mesh proved

While a producer wrote record after record to three nodes, all of this happened to them, and no acknowledged record was lost or
doubled. After each step the account that may write could, and the one that may not could not:

- a node was killed and came back,
- one pod opened %d connections,
- the secret was rotated, and the nodes were restarted one after the other with a newer plug-in,
- the previous secret was taken away,
- the certificates of all proxies were renewed, at a life of two minutes.

### Over and back

Three nodes that were broker and controller in plaintext, where everybody is a super user, moved to the identity and back in the phases
of [docs/identity.md](identity.md#move-a-running-cluster): %s. They were restarted one after the other in each, so that
nodes of both phases were there. After each restart all replicas came in sync, a producer went on writing and a group reading, and in the end
no acknowledged record was lost or doubled. Where all nodes took the identity, ACLs decided.

A cluster whose ACLs spoke of certificates went the same way. Before it, ` + "`sluice acl translate`" + ` copied them to service accounts, and before the
way back what was new to certificates. All the time a client wrote with its certificate, and under its service account as soon as that was known; one that might
not write got no right by either name.

### Attacks

Each was tried %d times on a running broker, and refused each time. Where no proxy writes a header on the way, one with the right
secret was believed there: so the attempt reaches the broker, and is well formed.

| attack | what stops it |
|---|---|
`

const identityRest = `
Tested by [TestBrokersKnowServiceAccounts](../test/e2e/identity_test.go),
[TestAClusterMovesToTheIdentityAndBack](../test/e2e/identity_move_test.go), [TestACLsOfCertificatesGoOverAndBack](../test/e2e/identity_translate_test.go) and [TestNobodyForgesAnIdentity](../test/e2e/identity_attack_test.go).
`

// identityPage says what brokers went through that take the mesh's identity.
func identityPage() string {
	var page strings.Builder
	var phases []string
	for _, each := range way {
		phases = append(phases, each.name)
	}
	fmt.Fprintf(&page, identityHead, connections, strings.Join(phases, ", "), tries)
	for _, attack := range attacks {
		fmt.Fprintf(&page, "| %s | %s |\n", attack.name, attack.seen)
	}
	page.WriteString(identityRest)
	return page.String()
}

// strimziSection says which tests simulate the operator.
const strimziSection = `
## Strimzi

Sluice supports Strimzi 0.45 to 1.2, and [mesh identity](identity-strimzi.md#supported-versions) from 0.48, or from 0.46 without a User Operator. The operator is in no
package registry, so **no automated test runs it**. The test cluster has Kafka's released jars in stand-in images.

| test | real | simulated |
|---|---|---|
| [TestStrimziAcceptsWhatInjectWrites](../test/servers/strimzi_test.go) | the CRDs and forbidden config prefixes of 0.45, 0.48, 0.51 and 1.2, from Maven Central; 0.48 and 0.51 with the CRD generator of 1.2 | no operator acts on the resources |
| [TestStrimzisBrokersKnowServiceAccounts](../test/e2e/identity_strimzi_test.go) | Kubernetes, Istio and Kafka | the operator's pods and broker config |
| [TestAuditChecksStrimzisOwnConnections](../test/apiserver/strimzi_test.go) | the API server | the operator's pods and Services; nothing runs |
| the property tests of the migration in [mutators](../mutators), and of the Istio objects in [companions](../companions/strimzi_test.go) | nothing | the operator, Kafka's authorizer and Istio |

The guides were also followed once, outside this repository, against the real operator: Strimzi 1.2.0 built from source into stand-in images, with three
nodes of Kafka 4.3.1, stock Envoy and no NetworkPolicy enforcement. That covered the migration and its rollback, the generated Istio objects, and each fix for a cut-off operator
and for blocked nodes. A producer ran throughout: all 17,086 records were acknowledged and read back, and a client without an ACL was never allowed to write.
What Sluice knows of other versions, and of MirrorMaker, the bridge, Cruise Control and Kafka Exporter, comes from Strimzi's source.
`

// notReproduced is what people report, or the documentation says, and no run of these
// tests has shown.
const notReproduced = `
## Not reproduced

- **KRaft nodes that give up** because they could not register with the controllers take a proxy that is late by more than a minute.
  The claims hold proxies back only as long as a broker in ZooKeeper mode needs to give up.
- **A small broker whose proxy leaves after five seconds** shuts down in time. It takes one that needs longer, as with many
  partitions; the claim about shutdown makes it take longer with a hook.
- **The official images, and those of operators and charts.** No image registry was asked. The stand-ins have the same jars and take the
  same variables; what an image's own scripts do beyond their documentation was not seen.
- **Istio's own build of Envoy.** The proxies here are a stock build without Istio's filters, so telemetry, metadata exchange and ALPN
  were switched off.
- **More than one node, Istio's CNI plug-in, version 2 of control groups, arm64, and a cloud's load balancers.**
`

// between replaces what stands between two comments in a file.
func between(file, name, text string) error {
	begin, end := "<!-- "+name+": written by make e2e -->\n", "<!-- /"+name+" -->"
	old, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	before, rest, opened := strings.Cut(string(old), begin)
	_, after, closed := strings.Cut(rest, end)
	if !opened || !closed {
		return fmt.Errorf("%s has no place for the table: %s…%s", file, begin, end)
	}
	return os.WriteFile(file, []byte(before+begin+"\n"+text+"\n"+end+after), 0o644)
}

// versionsOfCluster says what the cluster consists of.
func versionsOfCluster(ctx context.Context) (string, error) {
	server, err := world.clientset.Discovery().ServerVersion()
	if err != nil {
		return "", err
	}
	var pods corev1.PodList
	if err := world.List(ctx, &pods, client.InNamespace(meshNamespace), client.MatchingLabels{"app": "istiod"}); err != nil {
		return "", err
	}
	if len(pods.Items) == 0 {
		return "", fmt.Errorf("no istiod runs in %s", meshNamespace)
	}
	image := pods.Items[0].Spec.Containers[0].Image
	istio := image[strings.LastIndexByte(image, ':')+1:]
	return fmt.Sprintf("Kubernetes %s, Istio %s and Envoy %s", server.GitVersion, istio, envoyVersion), nil
}

// envoyVersion is that of the proxies, noted from the first that was asked.
var envoyVersion string

// The admin interface's "version" is commit/version/state/build/TLS library.
var envoyBuild = regexp.MustCompile(`"version": "[0-9a-f]+/([^/"]+)/`)

// noteEnvoy reads the version of a pod's Envoy.
func noteEnvoy(ctx context.Context, namespace, pod string) error {
	info, err := run(ctx, namespace, pod, proxy, "pilot-agent", "request", "GET", "server_info")
	if err != nil {
		return err
	}
	found := envoyBuild.FindStringSubmatch(info)
	if found == nil {
		return fmt.Errorf("the proxy of %s/%s does not tell its version: %s", namespace, pod, info)
	}
	envoyVersion = found[1]
	return nil
}
