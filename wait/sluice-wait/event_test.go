package main

import (
	"encoding/json"
	"encoding/pem"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// fakeAPIServer responds to every request with a fixed status, and records the last request.
func fakeAPIServer(t *testing.T, status int, answer ...string) (*apiServer, *http.Request, *[]byte) {
	t.Helper()
	var last http.Request
	var body []byte
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		last = *r
		body, _ = io.ReadAll(r.Body)
		w.WriteHeader(status)
		_, _ = io.WriteString(w, strings.Join(answer, ""))
	}))
	t.Cleanup(server.Close)
	credentials := t.TempDir()
	authority := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	for name, content := range map[string]string{"token": "secret\n", "ca.crt": string(authority)} {
		if err := os.WriteFile(filepath.Join(credentials, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return &apiServer{
		address: server.Listener.Addr().String(), credentials: credentials,
		namespace: "kafka", pod: "broker-0", uid: "b7e0",
	}, &last, &body
}

func TestEventRefersToThePod(t *testing.T) {
	r, request, body := fakeAPIServer(t, http.StatusCreated)
	if err := r.event(t.Context(), "no response", time.Unix(0, 0)); err != nil {
		t.Fatal(err)
	}
	if request.Method != http.MethodPost || request.URL.Path != "/api/v1/namespaces/kafka/events" || request.Header.Get("Authorization") != "Bearer secret" {
		t.Errorf("%s %s with %q", request.Method, request.URL.Path, request.Header.Get("Authorization"))
	}
	var event struct {
		Metadata struct {
			GenerateName string `json:"generateName"`
		} `json:"metadata"`
		InvolvedObject struct {
			Kind      string `json:"kind"`
			Namespace string `json:"namespace"`
			Name      string `json:"name"`
			UID       string `json:"uid"`
		} `json:"involvedObject"`
		Type          string `json:"type"`
		Reason        string `json:"reason"`
		Message       string `json:"message"`
		LastTimestamp string `json:"lastTimestamp"`
	}
	if err := json.Unmarshal(*body, &event); err != nil {
		t.Fatal(err)
	}
	of := event.InvolvedObject
	if event.Metadata.GenerateName != "broker-0." || of.Kind != "Pod" || of.Name != "broker-0" || of.Namespace != "kafka" || of.UID != "b7e0" ||
		event.Type != "Warning" || event.Reason != "WaitTimedOut" || event.Message != "no response" || event.LastTimestamp != "1970-01-01T00:00:00Z" {
		t.Errorf("%s", *body)
	}
}

func TestEventErrors(t *testing.T) {
	forbidden, _, _ := fakeAPIServer(t, http.StatusForbidden)
	broken, _, _ := fakeAPIServer(t, http.StatusInternalServerError)
	noToken, _, _ := fakeAPIServer(t, http.StatusCreated)
	noToken.credentials = t.TempDir()
	otherAuthority, _, _ := fakeAPIServer(t, http.StatusCreated)
	if err := os.WriteFile(filepath.Join(otherAuthority.credentials, "ca.crt"), []byte("none"), 0o600); err != nil {
		t.Fatal(err)
	}
	for want, r := range map[string]*apiServer{
		"the pod's service account is not allowed to create Events": forbidden,
		"the API server returned 500":                               broken,
		"the pod has no service account token":                      noToken,
		"no CA certificate for the API server":                      otherAuthority,
	} {
		if err := r.event(t.Context(), "no response", time.Now()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
}
