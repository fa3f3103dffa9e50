// Package kube loads kubeconfigs and builds the Kubernetes clients that the webhook and the CLI use.
package kube

import (
	"context"
	"fmt"
	"sync"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	"k8s.io/apimachinery/pkg/runtime"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// RequestTimeout bounds a single request to the API server.
const RequestTimeout = 10 * time.Second

// Scheme returns the API groups that Sluice reads or writes as typed objects. The scheme is
// shared and must not be modified. It is built on first use, so offline commands do not pay for it.
var Scheme = sync.OnceValue(func() *runtime.Scheme {
	scheme := runtime.NewScheme()
	groups := runtime.NewSchemeBuilder(corev1.AddToScheme, appsv1.AddToScheme, admissionregistrationv1.AddToScheme, eventsv1.AddToScheme, coordinationv1.AddToScheme, authenticationv1.AddToScheme)
	utilruntime.Must(groups.AddToScheme(scheme))
	return scheme
})

// NewClient returns an uncached client that uses [Scheme]. It does not contact the API server.
func NewClient(config *rest.Config) (client.WithWatch, error) {
	c, err := client.NewWithWatch(config, client.Options{Scheme: Scheme()})
	if err != nil {
		return nil, fmt.Errorf("creating a client for the cluster at %s: %w", config.Host, err)
	}
	return c, nil
}

// Ping logs in and sends one request to the API server, to report a wrong address, an untrusted
// certificate or rejected credentials before any real work starts.
func Ping(ctx context.Context, config *rest.Config) error { return ping(ctx, config, RequestTimeout) }

func ping(ctx context.Context, config *rest.Config, timeout time.Duration) error {
	if err := Login(ctx, config); err != nil {
		return err
	}
	discoveryClient, err := discovery.NewDiscoveryClientForConfig(config)
	if err == nil {
		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		err = discoveryClient.RESTClient().Get().AbsPath("/api").Do(ctx).Error()
	}
	if err != nil {
		return fmt.Errorf("connecting to the cluster at %s: %w; check --kubeconfig or, in a pod, the service account", config.Host, err)
	}
	return nil
}
