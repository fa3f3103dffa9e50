package e2e

// Proves: links cli/connections internal/audit/running.go

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/sluice-dev/sluice/cli"
	"github.com/sluice-dev/sluice/verdict"
)

// blockage is one way to block a connection, with its fix.
type blockage struct {
	account  string
	code     verdict.Code
	cut, fix func(t *testing.T, namespace string)
}

var blockages = []blockage{
	{outsider, verdict.LinkPlainToStrict, func(*testing.T, string) {}, func(t *testing.T, namespace string) {
		t.Helper()
		add(t, namespace, "security.istio.io/v1", "PeerAuthentication", "open",
			`{"selector": {"matchLabels": {"app": "zookeeper"}}, "mtls": {"mode": "STRICT"}, "portLevelMtls": {"2181": {"mode": "PERMISSIVE"}}}`)
	}},
	{alice, verdict.LinkDenied, func(t *testing.T, namespace string) {
		t.Helper()
		add(t, namespace, "security.istio.io/v1", "AuthorizationPolicy", "paths", `{"action": "DENY", "rules": [{"to": [{"operation": {"paths": ["/admin"]}}]}]}`)
	}, func(t *testing.T, namespace string) {
		t.Helper()
		patch(t, object("security.istio.io/v1", "AuthorizationPolicy", namespace, "paths"), `{"spec": {"rules": [{"to": [{"operation": {"paths": ["/admin"], "ports": ["8080"]}}]}]}}`)
	}},
	{alice, verdict.LinkNotAllowed, func(t *testing.T, namespace string) {
		t.Helper()
		add(t, namespace, "security.istio.io/v1", "AuthorizationPolicy", "bob", `{"rules": [{"from": [{"source": {"principals": ["*/sa/bob"]}}]}]}`)
	}, func(t *testing.T, namespace string) {
		t.Helper()
		patch(t, object("security.istio.io/v1", "AuthorizationPolicy", namespace, "bob"),
			fmt.Sprintf(`{"spec": {"rules": [{"from": [{"source": {"principals": ["*/sa/bob", "cluster.local/ns/%s/sa/alice"]}}]}]}}`, namespace))
	}},
	{alice, verdict.LinkPlainToStrict, func(t *testing.T, namespace string) {
		t.Helper()
		remove(t, namespace, "security.istio.io/v1", "PeerAuthentication", "open")
		clientsSend(t, namespace, "DISABLE")
	}, func(t *testing.T, namespace string) {
		t.Helper()
		clientsSend(t, namespace, "ISTIO_MUTUAL")
	}},
	{alice, verdict.LinkNoSidecar, func(t *testing.T, namespace string) {
		t.Helper()
		patch(t, object("apps/v1", "StatefulSet", namespace, "zookeeper"), `{"spec": {"template": {"metadata": {"labels": {"sidecar.istio.io/inject": "false"}}}}}`)
	}, func(t *testing.T, namespace string) {
		t.Helper()
		clientsSend(t, namespace, "DISABLE")
	}},
}

// Every cause looks the same to the client: the connection closes.
func TestCanConnectFindsBlockedConnections(t *testing.T) {
	claim := prove(t, companions, "`sluice can-connect` finds where a connection is blocked, and its fix works")
	claim.ran("ZooKeeper " + zooKeeperVersions(t)[0])
	claim.half(t, with, "it names the policy, rule or missing sidecar, and each client is served after the fix", func(t *testing.T, namespace string) {
		apply(t, namespace, "zookeeper.yaml", map[string]any{"Version": zooKeeperVersions(t)[0], "Replicas": 1})
		startClients(t, namespace, alice, outsider)
		meshed(t, namespace, zooKeepers[0])
		served(t, namespace, alice, true)
		for _, one := range blockages {
			one.cut(t, namespace)
			served(t, namespace, one.account, false)
			connects(t, namespace, one.account, "no", one.code)
			one.fix(t, namespace)
			served(t, namespace, one.account, true)
			connects(t, namespace, one.account, "yes", "")
		}
	})
	claim.saw(without, "five clients are blocked for five reasons, and each sees only a closed connection")
}

// connects waits until can-connect returns this answer and reason for an account's client.
func connects(t *testing.T, namespace, account, want string, because verdict.Code) {
	t.Helper()
	eventually(t, fmt.Sprintf("can-connect says %s %s of %s", want, because, account), func(ctx context.Context) error {
		var out, complaints bytes.Buffer
		cli.Run(ctx, []string{"can-connect", "-n", namespace, "-o", "json", account + "-client", "zookeeper-0.zookeeper:2181"}, strings.NewReader(""), &out, &complaints)
		var output []struct {
			Answer string `json:"answer"`
			Hops   []struct {
				Code verdict.Code `json:"code"`
			} `json:"hops"`
		}
		if err := json.Unmarshal(out.Bytes(), &output); err != nil || len(output) != 1 {
			return fmt.Errorf("it says %q, and complains %q: %w", out.String(), complaints.String(), err)
		}
		var code verdict.Code
		for _, hop := range output[0].Hops {
			code += hop.Code
		}
		if output[0].Answer != want || code != because {
			return fmt.Errorf("it says %s", out.String())
		}
		return nil
	})
}

// clientsSend sets the client-side TLS mode for all Services in the namespace.
func clientsSend(t *testing.T, namespace, mode string) {
	t.Helper()
	patch(t, object("networking.istio.io/v1", "DestinationRule", namespace, "mutual"), fmt.Sprintf(`{"spec": {"trafficPolicy": {"tls": {"mode": %q}}}}`, mode))
}

// add creates an Istio object.
func add(t *testing.T, namespace, version, kind, name, spec string) {
	t.Helper()
	o := object(version, kind, namespace, name)
	var fields map[string]any
	if err := json.Unmarshal([]byte(spec), &fields); err != nil {
		t.Fatal(err)
	}
	if err := unstructured.SetNestedMap(o.Object, fields, "spec"); err != nil {
		t.Fatal(err)
	}
	create(t, o)
}
