package e2e

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
)

// webhookImage waits until only the installed version of the webhook is running, and
// returns its image.
func (e *example) webhookImage(t *testing.T) string {
	t.Helper()
	succeeds(t, "kubectl rollout status -n sluice-system deploy/sluice")
	eventually(t, "the old webhook pods exit", func(ctx context.Context) error {
		pods, err := attemptScript(ctx, "kubectl get pods -n sluice-system")
		if strings.Contains(pods, "Terminating") {
			return fmt.Errorf("pods:\n%s", pods)
		}
		return err
	})
	e.willBe(t, moved)
	return succeeds(t, "kubectl get -n sluice-system deploy/sluice -o 'jsonpath={.spec.template.spec.containers[0].image}'")
}

// restartWithPlugin restarts a broker, which must get the plugin from the webhook's image.
func (e *example) restartWithPlugin(t *testing.T, pod string) (image string) {
	t.Helper()
	image = e.webhookImage(t)
	e.replace(t, pod, 120)
	if got := e.plugInImage(t, pod); got != image {
		t.Errorf("%s has the plugin from %q, want %s", pod, got, image)
	}
	return image
}

// installRelease replaces Sluice with a fresh installation of an earlier revision.
func (e *example) installRelease(t *testing.T, revision, flags string) (image string) {
	t.Helper()
	succeeds(t, `sluice uninstall
kubectl delete namespace sluice-system
kubectl delete validatingadmissionpolicybinding,validatingadmissionpolicy sluice-identity-required`)
	succeeds(t, filepath.Join(*releases, revision, "bin")+"/"+installExample+" "+flags)
	return e.restartWithPlugin(t, "kafka-0")
}

// upgradeSluice leaves kafka-0 with the old plugin, so that both versions run together.
func (e *example) upgradeSluice(t *testing.T, oldImage, flags string) {
	t.Helper()
	succeeds(t, "sluice install "+flags)
	if e.restartWithPlugin(t, "kafka-1") == oldImage {
		t.Errorf("the webhook still runs %s", oldImage)
	}
	succeeds(t, "sluice verify --wait 2m")
}

func (e *example) upgradeDefaultImage(t *testing.T) {
	e.upgradeSluice(t, e.installRelease(t, "976e3f8", ""), "")
}

func (e *example) upgradePinnedImage(t *testing.T) {
	old := e.installRelease(t, "5e3bb6e", "--set image.repository=sluice --set image.tag=5e3bb6e")
	rejectedInstall(t, "", "--set image.tag=")
	e.upgradeSluice(t, old, "--set image.tag=dev")
}

func (e *example) enableClientMetrics(t *testing.T) {
	succeeds(t, "sluice install --set settings.identity.clients=true")
	e.webhookImage(t)
	succeeds(t, "sluice plan -n kafka", "statefulset/kafka")
}

// rollOut runs a command that replaces all nodes, each of which must keep its data.
func (e *example) rollOut(t *testing.T, command string) {
	t.Helper()
	before := map[string]string{}
	for _, pod := range e.pods {
		before[pod] = e.storageID(t, pod)
	}
	succeeds(t, command+"\nkubectl rollout status -n kafka statefulset/kafka")
	for _, pod := range e.pods {
		if e.storageID(t, pod) != before[pod] {
			t.Errorf("%s did not restart on its data", pod)
		}
	}
}

func (e *example) upgradeKafka(t *testing.T) {
	e.rollOut(t, "kubectl set image -n kafka statefulset/kafka kafka=apache/kafka:"+kafkaUpgrade)
	for _, pod := range e.pods {
		succeeds(t, "kubectl logs -n kafka -c kafka "+pod+" | grep -iE 'Kafka version|sluice' | sort -u", "Kafka version: "+kafkaUpgrade, "CountingAuthorizer")
	}
	succeeds(t, "sluice audit -n kafka", e.pods...)
}
