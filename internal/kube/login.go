package kube

import (
	"context"
	"fmt"
	"net/http"

	// Registers the kubeconfig's auth-provider: oidc, and kubectl's advice for the removed providers.
	_ "k8s.io/client-go/plugin/pkg/client/auth"
	"k8s.io/client-go/rest"
)

// Login obtains the credentials of a kubeconfig's exec plugin or auth provider, without a time
// limit, because a user may have to type or to use a browser. client-go would do so during the first
// request, and charge it to that request's timeout. It caches the result for all clients in the
// process. Login does not contact the API server.
func Login(ctx context.Context, config *rest.Config) error {
	if config.ExecProvider == nil && config.AuthProvider == nil {
		return nil
	}
	done := make(chan error, 1)
	go func() { done <- authenticate(ctx, config) }() // client-go's plugins ignore the context
	select {
	case <-ctx.Done():
		return ctx.Err()
	case err := <-done:
		if err != nil {
			return fmt.Errorf("authenticating to the cluster at %s: %w; check the user in the kubeconfig, or log in again", config.Host, err)
		}
		return nil
	}
}

// authenticate has client-go add credentials to a request that is never sent.
func authenticate(ctx context.Context, config *rest.Config) error {
	transport, err := rest.HTTPWrappersForConfig(config, discard{})
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "/", http.NoBody)
	if err != nil {
		return err
	}
	response, err := transport.RoundTrip(request)
	if err != nil {
		return err
	}
	return response.Body.Close()
}

// discard is a transport that sends nothing.
type discard struct{}

func (discard) RoundTrip(*http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: http.StatusNoContent, Body: http.NoBody}, nil
}
