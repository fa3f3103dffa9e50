package mutators

import (
	"fmt"
	"testing"
)

func TestWaitTargetsResolveAsForThePod(t *testing.T) {
	alias := func(to string) string {
		return fmt.Sprintf("---\napiVersion: v1\nkind: Service\nmetadata: {name: quorum}\nspec: {type: ExternalName, externalName: %s}\n", to)
	}
	const elsewhere = "---\napiVersion: v1\nkind: Service\nmetadata: {name: quorum, namespace: shared}\nspec: {selector: {app: zk}, ports: [{port: 2181}]}\n"
	for _, test := range []struct{ name, spec, objects, outcome, targets string }{
		{"search domain", ", dnsConfig: {searches: [shared.svc.cluster.local]}", elsewhere, "init-container", "zookeeper://quorum:2181"},
		{"no search domain", "", elsewhere, "-no-service", ""},
		{"alias of a Service with a cluster IP", "", alias("quorum.shared.svc.cluster.local") + elsewhere, "init-container", "zookeeper://quorum:2181"},
		{"alias of a headless Service", "", alias("controller.streams.svc.cluster.local"), "-headless", ""},
		{"alias of a headless Service with a counterpart", "", alias("zookeeper-headless.streams.svc.cluster.local"), "init-container", "zookeeper://zookeeper.streams.svc:12181"},
		{"alias of the pod's own Service", "", alias("own.streams.svc.cluster.local") + ownService, "-own-target", ""},
		{"alias of a missing Service", "", alias("quorum.shared.svc.cluster.local"), "-no-service", ""},
		{"alias of an external host", "", alias("zk.example.com"), "init-container", "zookeeper://quorum:2181"},
		{"host alias of a loopback address", ", hostAliases: [{ip: 127.0.0.1, hostnames: [quorum]}]", alias("zk.example.com"), "-own-target", ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			state := cluster{documents(t, streamsServices+test.objects)}
			review, root := mutate(t, manifest("labels: {app: own}", native+test.spec, "", brokerPod("quorum:2181")), orderingSettings(), state)
			if got := outcomes(review, "init-ordering"); got != test.outcome {
				t.Errorf("got %q, want %q: %v %v", got, test.outcome, review.Changes, review.Skips)
			}
			want := ""
			if test.targets != "" {
				want = "initContainers[2] wait --timeout=3m0s " + test.targets
			}
			if got := waits(root); got != want {
				t.Errorf("got  %s\nwant %s", got, want)
			}
		})
	}
}
