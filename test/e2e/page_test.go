package e2e

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/catalogue"
)

// The page has no dates or durations, so it changes only if a result or a version does.
const pageHead = `# Test results

` + "`make e2e`" + ` generates this page when all [end-to-end tests](../test/e2e/README.md) pass. They ran with %s, and STRICT mTLS.

<a id="not-reproduced"></a>

## Limits of these tests

- **No operator runs.** The Strimzi and Koperator tests simulate the operator's pods and broker config. See also [Strimzi](#strimzi).
- **The images are stand-ins.** They have the released jars and accept the documented variables of the official images, whose own start scripts did not run.
- **Envoy is a stock build** without Istio's filters, so telemetry, metadata exchange and ALPN were turned off.
- **No ztunnel runs.** The test of [ambient clients](#ambient-clients) uses an HBONE client in its place.
- **Not tested:** multiple nodes, Istio's CNI plugin, cgroup v2, arm64 and cloud load balancers.
- **KRaft registration timeouts were not reproduced.** They need a sidecar that is more than a minute late. The tests delay it only long enough for a broker in ZooKeeper mode to exit.
- **The shutdown test slows the broker down with a hook,** to simulate many partitions. A small broker stops within the sidecar's five seconds.

## Claims

Each claim ran on a real cluster, without and with Sluice. The tests wait for direct evidence, such as a log line, an exit code or a listening socket,
and first check that the sidecars are ready and have certificates.

`

const tableHead = "| claim | without Sluice | with Sluice | tried with | test |\n|---|---|---|---|---|\n"

// writeProof writes the results page, unless only tests with their own section ran.
func writeProof(ctx context.Context) error {
	if *proofFile == "" || len(claims) == 0 {
		return nil
	}
	parts, err := versionsOfCluster(ctx)
	if err != nil {
		return err
	}
	var page strings.Builder
	fmt.Fprintf(&page, pageHead+tableHead, parts)
	if !routesShown || !attacksShown || !movedShown || !translatedShown {
		return errors.New("the config mechanism, attack or migration tests did not run")
	}
	slices.SortStableFunc(claims, func(a, b *claim) int {
		return cmp.Compare(slices.Index(subjects, a.subject), slices.Index(subjects, b.subject))
	})
	for _, c := range claims {
		if c.seen[without] == "" || c.seen[with] == "" {
			return fmt.Errorf("%s has not shown both halves", c.test)
		}
		fmt.Fprintf(&page, "| %s | %s | %s | %s | [%s](../test/e2e/%s) |\n", c.title, c.seen[without], c.seen[with], strings.Join(c.with, ", "), c.test, c.file)
	}
	page.WriteString(identityPage() + routesPage() + strimziSection)
	for _, heading := range []string{
		operationsHeading, trafficHeading, rolesHeading, ambientHeading, restartHeading, identityCommandsHeading, networksHeading, failoverHeading,
		wasmHeading, oldProducersHeading,
	} {
		_, section, _, err := splitProof(heading)
		if err != nil {
			return err
		}
		page.WriteString(section)
	}
	return os.WriteFile(*proofFile, []byte(page.String()), 0o644)
}

// writeSection replaces or appends a section that one test writes by itself.
func writeSection(heading, section string) error {
	before, _, after, err := splitProof(heading)
	if err != nil {
		return err
	}
	return os.WriteFile(*proofFile, []byte(before+section+after), 0o644)
}

// splitProof separates a section of the current page from the text around it.
func splitProof(heading string) (before, section, after string, err error) {
	page, err := os.ReadFile(*proofFile)
	if err != nil && !os.IsNotExist(err) {
		return "", "", "", err
	}
	before, rest, found := strings.Cut(string(page), heading)
	if !found {
		return before, "", "", nil
	}
	body, _, _ := strings.Cut(rest, "\n## ")
	return before, heading + body, rest[len(body):], nil
}

const routesHead = `
<a id="routes"></a>

## Config mechanisms

Each of these mechanisms was tested in a running pod. Its socket table showed the quorum port bound to the pod IP without Sluice,
and to all addresses with Sluice.

| distribution | mechanism |
|---|---|
`

const routesRest = `
Sluice recognizes images by name, and the [test cluster](../test/cluster/README.md) has stand-ins under the official names.

The rest of the [catalogue](distributions.md) is covered only by golden files: %s.
`

// routesPage lists the tested config mechanisms, and the distributions without one.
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
<a id="the-identity-that-the-mesh-proved"></a>

## Mesh identity

Three nodes went through these steps under a running producer, and no acknowledged record was lost or duplicated.
After each step, the account with an ACL could write and the one without could not.

- a node was killed and restarted,
- one pod opened %d connections,
- the secret was rotated, and the nodes were restarted one at a time with a newer plugin,
- the previous secret was removed,
- all sidecar certificates were renewed, with a lifetime of two minutes.

<a id="over-and-back"></a>

### Migration and rollback

Three combined plaintext nodes, on which every client was a super user, migrated and rolled back through
[the phases](identity-migration.md#phases) %s. Each phase was a rolling restart, so the cluster ran in mixed phases.
After each restart, all replicas returned to the ISR, and a producer and a consumer group made progress. No acknowledged record was lost or duplicated.
Whenever all nodes used mesh identity, the ACLs were enforced.

A cluster with ACLs for certificate principals did the same. ` + "`sluice acl translate`" + ` copied them to service accounts first, and copied new ACLs back
before the rollback. One client wrote with its certificate throughout, and with its service account once mesh identity was on. A client without
permission could not write under either principal.

### Attacks

Each attack was tried %d times against a running broker, and rejected every time. On paths where no sidecar writes a header, a control header with the
right secret was accepted, which shows that the attack's requests were well-formed and reached the broker.

| attack | what stops it |
|---|---|
`

const identityRest = `
Tested by [TestMeshIdentityACLs](../test/e2e/identity_test.go),
[TestIdentityMigrationAndRollback](../test/e2e/identity_migration_test.go), [TestCertificateACLsMigrateAndRollBack](../test/e2e/identity_translate_test.go) and [TestForgedHeadersAreRejected](../test/e2e/identity_attack_test.go).
`

// identityPage describes the mesh identity tests.
func identityPage() string {
	var page strings.Builder
	var phases []string
	for _, each := range migrationPhases {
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
| [TestMeshIdentityOnSimulatedStrimzi](../test/e2e/identity_strimzi_test.go) | Kubernetes, Istio and Kafka | the operator's pods and broker config |
| [TestAuditChecksStrimzisOwnConnections](../test/apiserver/strimzi_test.go) | the API server | the operator's pods and Services; nothing runs |
| the property tests of the migration in [mutators](../mutators), and of the Istio objects in [companions](../companions/strimzi_test.go) | nothing | the operator, Kafka's authorizer and Istio |

The guides were also followed once, outside this repository, against the real operator: Strimzi 1.2.0 built from source into stand-in images, with three
nodes of Kafka 4.3.1, stock Envoy and no NetworkPolicy enforcement. That covered the migration and its rollback, the generated Istio objects, and each fix for a cut-off operator
and for blocked nodes. A producer ran throughout: all 17,086 records were acknowledged and read back, and a client without an ACL was never allowed to write.
What Sluice knows of other versions, and of MirrorMaker, the bridge, Cruise Control and Kafka Exporter, comes from Strimzi's source.
`

// versionsOfCluster returns the versions of Kubernetes, Istio and Envoy.
func versionsOfCluster(ctx context.Context) (string, error) {
	server, err := testCluster.clientset.Discovery().ServerVersion()
	if err != nil {
		return "", err
	}
	var pods corev1.PodList
	if err := testCluster.List(ctx, &pods, client.InNamespace(meshNamespace), client.MatchingLabels{"app": "istiod"}); err != nil {
		return "", err
	}
	if len(pods.Items) == 0 {
		return "", fmt.Errorf("no istiod runs in %s", meshNamespace)
	}
	image := pods.Items[0].Spec.Containers[0].Image
	istio := image[strings.LastIndexByte(image, ':')+1:]
	return fmt.Sprintf("Kubernetes %s, Istio %s and Envoy %s", server.GitVersion, istio, envoyVersion), nil
}

// envoyVersion is read from the first sidecar that becomes ready.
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
