package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	exampleDirectory = root + "/examples/identity"
	// installExample needs assumeProxy because the test cluster's proxy image has no release tag.
	installExample = "sluice install -f values.yaml --set settings.identity.assumeProxy=true"
)

// example is examples/identity, running under load.
type example struct {
	*securedCluster
	producer *worker
	// denied and admitted count the writes of the client without an ACL.
	denied, admitted atomic.Int64
}

// attemptScript runs shell commands in the example's directory, with bin/sluice on the PATH.
func attemptScript(ctx context.Context, script string) (string, error) {
	bin, err := filepath.Abs(filepath.Join(root, "bin"))
	if err != nil {
		return "", err
	}
	ctx, cancel := context.WithTimeout(ctx, 2*waitTimeout)
	defer cancel()
	command := exec.CommandContext(ctx, "bash", "-e", "-o", "pipefail", "-c", script)
	command.Dir, command.WaitDelay = exampleDirectory, time.Second
	command.Env = append(os.Environ(), "PATH="+bin+":"+filepath.Join(bin, "assets")+":"+os.Getenv("PATH"))
	output, err := command.CombinedOutput()
	return string(output), err
}

// succeeds and fails run a script, and check its exit status and that it prints each text.
func succeeds(t *testing.T, script string, texts ...string) string {
	t.Helper()
	return exitsWith(t, true, script, texts)
}

func fails(t *testing.T, script string, texts ...string) {
	t.Helper()
	exitsWith(t, false, script, texts)
}

func exitsWith(t *testing.T, success bool, script string, texts []string) string {
	t.Helper()
	output, err := attemptScript(t.Context(), script)
	t.Logf("$ %s\n%s", script, output)
	if (err == nil) != success {
		t.Fatalf("want success: %t, got error: %v", success, err)
	}
	if err := containsAll(output, texts...); err != nil {
		t.Error(err)
	}
	return output
}

// prints repeats a script until it prints each text, whatever its exit status.
func prints(t *testing.T, script string, texts ...string) {
	t.Helper()
	var output string
	eventually(t, script, func(ctx context.Context) error {
		output, _ = attemptScript(ctx, script)
		return containsAll(output, texts...)
	})
	t.Logf("$ %s\n%s", script, output)
}

func containsAll(output string, texts ...string) error {
	for _, text := range texts {
		if !strings.Contains(output, text) {
			return fmt.Errorf("%q is missing from:\n%s", text, output)
		}
	}
	return nil
}

// documented returns the shell block of a Markdown page that contains a text.
func documented(t *testing.T, page, text string) string {
	t.Helper()
	return documentedIn(t, page, "sh", text)
}

func documentedIn(t *testing.T, page, language, text string) string {
	t.Helper()
	content, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	for _, block := range regexp.MustCompile("(?s)```"+language+"\n(.*?)```").FindAllStringSubmatch(string(content), -1) {
		if strings.Contains(block[1], text) {
			return block[1]
		}
	}
	t.Fatalf("%s has no %s block with %q", page, language, text)
	return ""
}

// startExample follows the example's README, and starts both clients writing.
func startExample(t *testing.T) *example {
	t.Helper()
	reserveExample(t)
	const readme = exampleDirectory + "/README.md"
	succeeds(t, strings.Replace(documented(t, readme, "sluice install"), "sluice install -f values.yaml", installExample, 1))
	checkout, reports := clientPod(t, "checkout"), clientPod(t, "reports")
	succeeds(t, documented(t, readme, "deploy/checkout"), "hello")
	prints(t, documented(t, readme, "deploy/reports"), "TopicAuthorizationException")

	e := &example{securedCluster: &securedCluster{
		namespace: "kafka", pods: []string{"kafka-0", "kafka-1", "kafka-2"}, bootstrap: []string{"bootstrap.kafka:9092"},
		// The example has no admin pod. checkout may describe the topic, which is enough to see its ISR.
		clientPods: map[string]types.NamespacedName{alice: checkout, bob: reports, nodes: checkout},
	}}
	e.startClients(t)
	return e
}

// startClients starts a producer, and a client without an ACL that keeps trying to write.
func (e *example) startClients(t *testing.T) {
	t.Helper()
	e.producer = e.work(t)
	unauthorized := e.client(t, bob, kgo.DefaultProduceTopic("orders"), kgo.DisableIdempotentWrite())
	go func() {
		for ; t.Context().Err() == nil; time.Sleep(time.Second) {
			if err := unauthorized.ProduceSync(t.Context(), kgo.StringRecord("unauthorized")).FirstErr(); err == nil {
				e.admitted.Add(1)
			} else if errors.Is(err, kerr.TopicAuthorizationFailed) {
				e.denied.Add(1)
			}
		}
	}()
}

// reserveExample checks that the example's namespaces are free, and removes everything afterwards.
// flags are those of sluice install that add objects.
func reserveExample(t *testing.T, flags ...string) {
	t.Helper()
	for _, name := range []string{"kafka", "shop", "sluice-system"} {
		if err := testCluster.Get(t.Context(), client.ObjectKey{Name: name}, &corev1.Namespace{}); !apierrors.IsNotFound(err) {
			t.Fatalf("namespace %s must not exist, because this test deletes it (lookup error: %v)", name, err)
		}
	}
	t.Cleanup(func() {
		for _, name := range []string{"shop", "kafka"} {
			deleteNamespace(t, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}})
		}
		if t.Failed() && *keep {
			return
		}
		if err := removeInstallation(context.Background(), append([]string{"install", "-f", exampleDirectory + "/values.yaml"}, flags...)...); err != nil {
			t.Error(err)
		}
	})
}

func clientPod(t *testing.T, deployment string) types.NamespacedName {
	t.Helper()
	succeeds(t, "kubectl rollout status -n shop deploy/"+deployment)
	return types.NamespacedName{Namespace: "shop", Name: succeeds(t, "kubectl get pods -n shop -o 'jsonpath={.items[0].metadata.name}' -l app="+deployment)}
}

// serving waits until every partition has accepted a write and the client without an ACL
// has been denied again.
func (e *example) serving(t *testing.T) {
	t.Helper()
	const partitions = 3 // the producer writes round-robin
	acked, denied := e.producer.acked.Load(), e.denied.Load()
	eventually(t, "both clients get responses", func(context.Context) error {
		select {
		case <-e.producer.done:
			t.Fatalf("the producer failed: %v", e.producer.err)
		default:
		}
		if e.admitted.Load() > 0 {
			t.Fatal("the client without an ACL wrote a record")
		}
		if written := e.producer.acked.Load() - acked; written <= partitions || e.denied.Load() == denied {
			return fmt.Errorf("%d records written, %d denied", written, e.denied.Load()-denied)
		}
		return nil
	})
}

// healthy also checks that all nodes use identity, have not crashed, are in sync, and
// authenticate new connections.
func (e *example) healthy(t *testing.T) {
	t.Helper()
	for _, pod := range e.pods {
		running(t, e.namespace, pod, "kafka")
		if err := e.is(t.Context(), pod, moved); err != nil {
			t.Error(err)
		}
		if count := restarts(t, e.namespace, pod); count > 0 {
			t.Errorf("the containers of %s restarted %d times", pod, count)
		}
	}
	e.whole(t)
	e.serving(t)
	e.assertAuthorization(t, "on a new connection")
}
