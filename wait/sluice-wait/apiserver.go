package main

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"time"
)

// serviceAccount is the directory in which the kubelet mounts the pod's credentials.
const serviceAccount = "/var/run/secrets/kubernetes.io/serviceaccount"

// requestTimeout limits one request to the API server.
const requestTimeout = 5 * time.Second

// apiServer is a minimal API client that uses the pod's service account. sluice-wait requires no
// permissions, and skips whatever the account may not do.
type apiServer struct {
	// address is host:port.
	address string
	// credentials is the directory with the service account's token and CA certificate.
	credentials string
	// namespace, pod and uid identify the pod.
	namespace, pod, uid string
}

// inClusterAPIServer returns a client for the current pod. ok is false if POD_NAME or POD_NAMESPACE
// is unset.
func inClusterAPIServer() (server *apiServer, ok bool) {
	server = &apiServer{
		address:     net.JoinHostPort(os.Getenv("KUBERNETES_SERVICE_HOST"), os.Getenv("KUBERNETES_SERVICE_PORT")),
		credentials: serviceAccount,
		namespace:   os.Getenv("POD_NAMESPACE"), pod: os.Getenv("POD_NAME"), uid: os.Getenv("POD_UID"),
	}
	return server, server.pod != "" && server.namespace != ""
}

// request sends a request for a path within the pod's namespace, such as "events".
func (s *apiServer) request(ctx context.Context, method, path string, body []byte) (*http.Response, error) {
	token, err := os.ReadFile(filepath.Join(s.credentials, "token"))
	if err != nil {
		return nil, errors.New("the pod has no service account token")
	}
	authority, err := os.ReadFile(filepath.Join(s.credentials, "ca.crt"))
	roots := x509.NewCertPool()
	if err != nil || !roots.AppendCertsFromPEM(authority) {
		return nil, errors.New("the pod has no CA certificate for the API server")
	}
	request, err := http.NewRequestWithContext(ctx, method, "https://"+s.address+"/api/v1/namespaces/"+s.namespace+"/"+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header.Set("Authorization", "Bearer "+string(bytes.TrimSpace(token)))
	request.Header.Set("Content-Type", "application/json")
	client := http.Client{Timeout: requestTimeout, Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, DisableKeepAlives: true}}
	return client.Do(request)
}
