// Package keeper manages the Secret that brokers share with their proxies, in each
// configured namespace.
//
// It creates a missing Secret, restores a deleted one, and rotates the value on request.
// A proxy keeps the value it started with and brokers accept only the last two, so a
// request waits while a proxy may still hold the previous value.
//
// There is no leader election. Writes use optimistic concurrency, and the write that
// rotates the value also removes the request.
package keeper

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/kube"
)

// RotateAnnotation requests a rotation, regardless of its value. The write that rotates the Secret
// removes it.
const RotateAnnotation = "sluice.dev/rotate"

// pollInterval is how often the Secrets are reconciled. The kubelet retries a pod with a missing
// Secret at about the same rate.
const pollInterval = 10 * time.Second

// fieldManager identifies Sluice's writes in managedFields.
const fieldManager = "sluice-identity"

// Keeper manages the Secrets in a set of namespaces. Each webhook replica runs one.
type Keeper struct {
	client     client.Client
	namespaces []string
	logger     *slog.Logger
	// lastError holds the last logged error for each namespace, to avoid repeating it.
	lastError map[string]string
	// lastValid holds the last valid data of each namespace's Secret.
	lastValid map[string]map[string][]byte
	// seen is when this replica first saw each namespace's current value.
	seen map[string]time.Time
	// lastEvent is the last Event recorded in each namespace.
	lastEvent map[string]recorded
}

// New returns a Keeper. It does not contact the cluster.
func New(config *rest.Config, namespaces []string, logger *slog.Logger) (*Keeper, error) {
	apiClient, err := kube.NewClient(config)
	if err != nil {
		return nil, fmt.Errorf("creating the client for the %s Secrets: %w", identity.SecretName, err)
	}
	return &Keeper{
		client: apiClient, namespaces: namespaces, logger: logger,
		lastError: map[string]string{}, lastValid: map[string]map[string][]byte{},
		seen: map[string]time.Time{}, lastEvent: map[string]recorded{},
	}, nil
}

// Start reconciles the Secrets until the context is canceled.
func (k *Keeper) Start(ctx context.Context) error {
	for {
		for _, namespace := range k.namespaces {
			k.report(ctx, namespace, k.reconcile(ctx, namespace))
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(pollInterval):
		}
	}
}

// report logs an error unless it repeats the previous one.
func (k *Keeper) report(ctx context.Context, namespace string, err error) {
	text := ""
	if err != nil && ctx.Err() == nil {
		text = err.Error()
	}
	if text != "" && text != k.lastError[namespace] {
		k.logger.Error("failed to reconcile the identity Secret", "namespace", namespace, "secret", identity.SecretName, "error", text)
	}
	k.lastError[namespace] = text
}

// reconcile creates or rotates the Secret of a namespace as needed.
func (k *Keeper) reconcile(ctx context.Context, namespace string) error {
	secret := &corev1.Secret{}
	err := k.client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: identity.SecretName}, secret)
	if apierrors.IsNotFound(err) {
		return k.create(ctx, namespace)
	}
	if err != nil {
		return fmt.Errorf("reading the Secret: %w", err)
	}
	current := string(secret.Data[identity.SecretCurrent])
	if identity.ValidSecret(current) {
		k.remember(secret)
	}
	if secret.Type != corev1.SecretTypeOpaque {
		return fmt.Errorf("the Secret has type %s and is not managed by Sluice; rotate it manually, and delete it only if no broker uses it", secret.Type)
	}
	_, asked := secret.Annotations[RotateAnnotation]
	if !asked {
		if !identity.ValidSecret(current) {
			return errors.New("the key current has an invalid value; annotate the Secret with " + RotateAnnotation + "=true to generate a new one")
		}
		return nil
	}
	return k.rotate(ctx, secret)
}

// remember stores the values of a valid Secret.
func (k *Keeper) remember(secret *corev1.Secret) {
	if !bytes.Equal(k.lastValid[secret.Namespace][identity.SecretCurrent], secret.Data[identity.SecretCurrent]) {
		k.seen[secret.Namespace] = time.Now()
	}
	k.lastValid[secret.Namespace] = secret.Data
}

// create creates the Secret, restoring its previous data if that is known, because running sidecars
// still use it. The Secret has no owner, because brokers need it even after Sluice is uninstalled.
func (k *Keeper) create(ctx context.Context, namespace string) error {
	secret, what := NewSecret(namespace), "was missing and has been created"
	if data := k.lastValid[namespace]; data != nil {
		secret.Data, what = data, "was deleted and has been restored"
	}
	return k.finishWrite(secret, what, k.client.Create(ctx, secret, client.FieldOwner(fieldManager)))
}

// NewSecret returns a namespace's Secret with a random value.
func NewSecret(namespace string) *corev1.Secret {
	return &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: identity.SecretName, Labels: map[string]string{"app.kubernetes.io/managed-by": "sluice"}},
		Type:       corev1.SecretTypeOpaque,
		Data:       map[string][]byte{identity.SecretCurrent: []byte(identity.NewSecret())},
	}
}

// finishWrite logs a successful write. A conflict is not an error, because the next pass sees the
// other replica's result.
func (k *Keeper) finishWrite(secret *corev1.Secret, what string, err error) error {
	if apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("writing the Secret: %w", err)
	}
	k.remember(secret)
	k.logger.Info("the identity Secret "+what, "namespace", secret.Namespace, "secret", identity.SecretName)
	return nil
}
