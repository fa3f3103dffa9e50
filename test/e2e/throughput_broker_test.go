package e2e

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"k8s.io/apimachinery/pkg/types"
)

// A perfSetup is a kind of broker whose throughput is measured. Each adds to the one before.
type perfSetup int

const (
	perfOutside perfSetup = iota
	perfMeshed
	perfIdentity
	perfAudited
)

// A perfBroker has a namespace to itself, in which the pod "client" runs as alice.
type perfBroker struct {
	securedCluster
	setup perfSetup
}

// startPerfBroker fails unless the sidecars, mesh identity and the audit log are as the setup requires.
func startPerfBroker(t *testing.T, setup perfSetup) *perfBroker {
	t.Helper()
	if setup == perfAudited {
		reinstall(t, "settings.identity.clients=true", "settings.identity.auditLog=true")
		if err := answering(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	var namespace string
	if setup >= perfIdentity {
		namespace = newNamespace(t, with)
		haveSecret(t, namespace)
		apply(t, namespace, "kafka-client.yaml", map[string]any{"Version": kafkaNewest, "Accounts": []string{nodes}})
	} else {
		namespace = newNamespace(t, without)
	}
	host := "kafka.kafka." + namespace + ".svc.cluster.local"
	create(t, tlsSecret(t, namespace, host))
	apply(t, namespace, "throughput.yaml", map[string]any{"Version": kafkaNewest, "Meshed": setup >= perfMeshed, "Identity": setup >= perfIdentity})
	waitForLog(t, namespace, "kafka", "kafka", kraftStarted)
	running(t, namespace, "client", "client")
	b := &perfBroker{setup: setup, securedCluster: securedCluster{
		namespace: namespace, pods: []string{"kafka"}, bootstrap: []string{host + ":9092"},
		clientPods: map[string]types.NamespacedName{alice: {Namespace: namespace, Name: "client"}},
	}}
	var clientIP string
	for _, name := range []string{"kafka", "client"} {
		pod, err := getPod(t.Context(), namespace, name)
		if err != nil {
			t.Fatal(err)
		}
		// The namespace is STRICT, so a sidecar implies mutual TLS.
		if has := status(pod, "istio-proxy").Name != ""; has != (setup >= perfMeshed) {
			t.Fatalf("pod %s/%s has a sidecar: %t", namespace, name, has)
		}
		clientIP = pod.Status.PodIP
	}
	if setup >= perfIdentity {
		b.authorizeClient(t)
	}
	if setup == perfAudited {
		b.waitForEvent(t, "connection", `"podIP":"`+clientIP+`"`)
	}
	return b
}

// administer repeats a request until it succeeds. It leaves no connection open.
func (b *perfBroker) administer(t *testing.T, account, what string, request func(context.Context, *kadm.Client) error) {
	t.Helper()
	eventually(t, what, func(ctx context.Context) error {
		c := b.client(t, account)
		defer c.Close()
		return request(ctx, kadm.NewClient(c))
	})
}

// authorizeClient proves mesh identity: the client is denied until its SPIFFE ID has ACLs.
func (b *perfBroker) authorizeClient(t *testing.T) {
	t.Helper()
	b.administer(t, alice, "a denial without ACLs", func(ctx context.Context, admin *kadm.Client) error {
		created, err := admin.CreateTopic(ctx, 1, 1, nil, "probe")
		if err = errors.Join(err, created.Err); !errors.Is(err, kerr.TopicAuthorizationFailed) {
			return errors.Join(errors.New("the client was not denied"), err)
		}
		return nil
	})
	running(t, b.namespace, nodes+"-client", "client")
	b.administer(t, nodes, "the client's ACLs", func(ctx context.Context, admin *kadm.Client) error {
		results, err := admin.CreateACLs(ctx, kadm.NewACLs().Topics("*").Groups("*").Operations(kadm.OpAll).Allow(b.principal(alice)).AllowHosts("*"))
		for _, result := range results {
			err = errors.Join(err, result.Err)
		}
		return err
	})
	b.createTopic(t, "probe")
}

func (b *perfBroker) createTopic(t *testing.T, topic string) {
	t.Helper()
	b.administer(t, alice, "topic "+topic, func(ctx context.Context, admin *kadm.Client) error {
		created, err := admin.CreateTopic(ctx, 1, 1, nil, topic)
		if err = errors.Join(err, created.Err); !errors.Is(err, kerr.TopicAlreadyExists) {
			return err
		}
		return nil
	})
}

func (b *perfBroker) deleteTopic(t *testing.T, topic string) {
	t.Helper()
	b.administer(t, alice, "the deletion of "+topic, func(ctx context.Context, admin *kadm.Client) error {
		deleted, err := admin.DeleteTopic(ctx, topic)
		if err = errors.Join(err, deleted.Err); !errors.Is(err, kerr.UnknownTopicOrPartition) {
			return err
		}
		return nil
	})
}

// waitForEvent waits for an audit event of the client, in which these fields follow the principal.
func (b *perfBroker) waitForEvent(t *testing.T, event, fields string) {
	t.Helper()
	waitForLog(t, b.namespace, "kafka", "kafka", regexp.QuoteMeta(fmt.Sprintf(`"event":%q,"principal":%q,%s`, event, b.principal(alice), fields)))
}

// verifyRecording fails unless the audited broker, and no other, has counted and logged the load.
func (b *perfBroker) verifyRecording(t *testing.T) {
	t.Helper()
	text, err := logs(t.Context(), b.namespace, "kafka", "kafka")
	if err != nil {
		t.Fatal(err)
	}
	unwanted := []string{`"event":"`, "dev.sluice.kafka.Counting", "MeshQuotaCallback"}
	if b.setup == perfAudited {
		unwanted = []string{`"event":"dropped"`, "The audit log is turned off", "Clients are not counted"}
		for operation, request := range map[string]string{"Write": "Produce", "Read": "Fetch"} {
			b.waitForEvent(t, "summary", `"operation":"`+operation+`","resourceType":"Topic","resourceName":"round-`)
			if count, err := b.of(t.Context(), alice, "dev.sluice.kafka:type=requests,request="+request+",*", "Count"); count == 0 {
				t.Fatalf("the broker counted no %s request of the client: %v", request, err)
			}
		}
	}
	for _, each := range unwanted {
		if strings.Contains(text, each) {
			t.Fatalf("the log of the broker in %s has %s", b.namespace, each)
		}
	}
}
