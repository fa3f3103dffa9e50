package kube

import (
	"context"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/client-go/rest"
)

// clusterFor returns a cluster that accepts one bearer token, with the given kubeconfig user.
func clusterFor(t *testing.T, token, user string) Cluster {
	t.Helper()
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer "+token {
			w.WriteHeader(http.StatusUnauthorized)
		}
	}))
	t.Cleanup(server.Close)
	authority := base64.StdEncoding.EncodeToString(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
	file := filepath.Join(t.TempDir(), "kubeconfig")
	text := fmt.Sprintf(`{apiVersion: v1, kind: Config, current-context: c, contexts: [{name: c, context: {cluster: c, user: u}}],
 clusters: [{name: c, cluster: {server: %q, certificate-authority-data: %q}}], users: [{name: u, user: %s}]}`, server.URL, authority, user)
	if err := os.WriteFile(file, []byte("---\n"+text), 0o600); err != nil {
		t.Fatal(err)
	}
	return Cluster{Kubeconfig: file}
}

func configOf(t *testing.T, cluster Cluster) *rest.Config {
	t.Helper()
	config, err := cluster.Config()
	if err != nil {
		t.Fatal(err)
	}
	return config
}

// execUser returns a kubeconfig user whose plugin runs a script and then prints the token "t".
func execUser(script string) string {
	const credential = `{"apiVersion":"client.authentication.k8s.io/v1","kind":"ExecCredential","status":{"token":"t"}}`
	return fmt.Sprintf(`{exec: {apiVersion: client.authentication.k8s.io/v1, interactiveMode: IfAvailable, command: sh, args: [-c, %q]}}`, script+"; echo '"+credential+"'")
}

func TestSlowLoginRunsOnceAndOutsideTheTimeout(t *testing.T) {
	t.Parallel()
	runs := filepath.Join(t.TempDir(), "runs")
	cluster := clusterFor(t, "t", execUser("echo run >>"+runs+"; sleep 3"))
	for range 2 {
		if err := ping(t.Context(), configOf(t, cluster), 2*time.Second); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := os.ReadFile(runs); string(got) != "run\n" {
		t.Errorf("the plugin's runs: %q, %v", got, err)
	}
}

func TestLoginCanBeInterrupted(t *testing.T) {
	directory := t.TempDir()
	// The plugin runs until the test's directory is removed.
	cluster := clusterFor(t, "t", execUser(fmt.Sprintf("touch %[1]s/started; while [ -d %[1]s ]; do sleep 0.1; done", directory)))
	ctx, cancel := context.WithCancel(t.Context())
	go func() {
		defer cancel()
		for ; ctx.Err() == nil; time.Sleep(10 * time.Millisecond) {
			if _, err := os.Stat(filepath.Join(directory, "started")); err == nil {
				return
			}
		}
	}()
	if err := Login(ctx, configOf(t, cluster)); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
}

func TestFailedLoginSaysWhatToDo(t *testing.T) {
	for user, want := range map[string]string{
		execUser("exit 3"):             "exit code 3; check the user in the kubeconfig",
		`{auth-provider: {name: gcp}}`: "gke-gcloud-auth-plugin",
	} {
		if err := Ping(t.Context(), configOf(t, clusterFor(t, "t", user))); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func idToken(expiry time.Time) string {
	return "e30." + base64.RawURLEncoding.EncodeToString(fmt.Appendf(nil, `{"exp":%d}`, expiry.Unix())) + ".c2ln"
}

func TestOIDCTokenIsRefreshedAndSaved(t *testing.T) {
	fresh := idToken(time.Now().Add(time.Hour))
	var refreshes atomic.Int32
	issuer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		switch {
		case r.URL.Path == "/.well-known/openid-configuration":
			_, _ = fmt.Fprintf(w, `{"token_endpoint":"http://%s/token"}`, r.Host)
		case r.FormValue("refresh_token") == "first":
			refreshes.Add(1)
			_, _ = fmt.Fprintf(w, `{"access_token":"a","refresh_token":"second","id_token":%q}`, fresh)
		default:
			w.WriteHeader(http.StatusBadRequest)
		}
	}))
	defer issuer.Close()
	cluster := clusterFor(t, fresh, fmt.Sprintf(`{auth-provider: {name: oidc, config: {idp-issuer-url: %q, client-id: kubectl, id-token: %q, refresh-token: first}}}`,
		issuer.URL, idToken(time.Now().Add(-time.Hour))))
	for range 2 {
		if err := Ping(t.Context(), configOf(t, cluster)); err != nil {
			t.Fatal(err)
		}
	}
	if saved := configOf(t, cluster).AuthProvider.Config; saved["id-token"] != fresh || saved["refresh-token"] != "second" || refreshes.Load() != 1 {
		t.Errorf("after %d refreshes the kubeconfig has %v", refreshes.Load(), saved)
	}
}
