package e2e

import (
	"context"
	"errors"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	requestRotation = "kubectl annotate secret sluice-identity -n kafka sluice.dev/rotate=true"
	secretEvents    = "kubectl events -n kafka --for secret/sluice-identity"
	rotateCommand   = "kubectl get secret sluice-identity -n kafka -o 'jsonpath={.data.current}' | base64 -d | sluice identity secret -n kafka --rotate | kubectl apply -f -"
	rotationWarning = "may still hold the previous value"
)

// secretDigest is a command that prints a digest, which keeps the value out of the test log.
func secretDigest(key string) string {
	return "kubectl get secret sluice-identity -n kafka -o 'jsonpath={.data." + key + "}' | base64 -d | sha256sum"
}

// secretMounted waits until the kubelet has updated every broker's Secret volume.
func (e *example) secretMounted(t *testing.T) {
	t.Helper()
	digest := succeeds(t, secretDigest("previous"))
	for _, pod := range e.pods {
		prints(t, "kubectl exec -n kafka -c kafka "+pod+" -- cat /etc/sluice/identity/previous | sha256sum", digest)
	}
}

func (e *example) rotateTwice(t *testing.T) {
	succeeds(t, requestRotation)
	prints(t, secretEvents, "Rotated")
	first := succeeds(t, secretDigest("current"))
	succeeds(t, requestRotation)
	prints(t, secretEvents, "RotationWaiting", "kafka-0, kafka-1, kafka-2")
	succeeds(t, rotateCommand+" --dry-run=server", rotationWarning)
	e.secretMounted(t)
	e.healthy(t)
	succeeds(t, secretDigest("current"), first)

	e.rollOut(t, "kubectl rollout restart -n kafka statefulset/kafka")
	prints(t, secretDigest("previous"), first)
	e.secretMounted(t)
}

// recoverFromWrongSecret relies on rotateTwice, which leaves the proxies with the previous value.
func (e *example) recoverFromWrongSecret(t *testing.T) {
	succeeds(t, rotateCommand, rotationWarning)
	e.secretMounted(t)
	eventually(t, "kafka-0 rejects new connections", func(ctx context.Context) error {
		c := e.client(t, alice, kgo.SeedBrokers(e.address("kafka-0", 9092)))
		defer c.Close()
		if c.Ping(ctx) == nil {
			return errors.New("it accepted one")
		}
		return nil
	})
	waitForLog(t, e.namespace, "kafka-0", "kafka", "wrong-secret")
	succeeds(t, documented(t, root+"/docs/runbooks.md", "printenv SLUICE_IDENTITY_SECRET"))
	e.secretMounted(t)
}
