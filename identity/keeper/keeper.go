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

// RotateAnnotation asks for a new value, whatever it says. It is taken away with the
// write that fulfils it.
const RotateAnnotation = "sluice.dev/rotate"

// pause is how often the Secrets are looked at. A pod that waits for its Secret is
// tried again by its kubelet about as often.
const pause = 10 * time.Second

// fieldManager is the name under which the API server knows who wrote a value.
const fieldManager = "sluice-identity"

// Keeper keeps the Secrets of some namespaces. Each replica of the server runs one.
type Keeper struct {
	client     client.Client
	namespaces []string
	logger     *slog.Logger
	// said is the last complaint about each namespace, so that none is repeated.
	said map[string]string
	// kept is what each namespace's Secret held when it last had a value that brokers take.
	kept map[string]map[string][]byte
	// seen is when this replica first saw each namespace's current value.
	seen map[string]time.Time
	// lastEvent is the last Event recorded in each namespace.
	lastEvent map[string]recorded
}

// New returns a Keeper that has not asked the cluster anything yet.
func New(config *rest.Config, namespaces []string, logger *slog.Logger) (*Keeper, error) {
	asking, err := kube.NewClient(config)
	if err != nil {
		return nil, fmt.Errorf("preparing to keep the Secrets %s: %w", identity.SecretName, err)
	}
	return &Keeper{
		client: asking, namespaces: namespaces, logger: logger,
		said: map[string]string{}, kept: map[string]map[string][]byte{},
		seen: map[string]time.Time{}, lastEvent: map[string]recorded{},
	}, nil
}

// Start keeps the Secrets until the context ends.
func (k *Keeper) Start(ctx context.Context) error {
	for {
		for _, namespace := range k.namespaces {
			k.report(ctx, namespace, k.keep(ctx, namespace))
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(pause):
		}
	}
}

// report says what is in the way, once.
func (k *Keeper) report(ctx context.Context, namespace string, err error) {
	text := ""
	if err != nil && ctx.Err() == nil {
		text = err.Error()
	}
	if text != "" && text != k.said[namespace] {
		k.logger.Error("the Secret by which brokers believe their proxies is not kept", "namespace", namespace, "secret", identity.SecretName, "error", text)
	}
	k.said[namespace] = text
}

// keep makes the Secret of a namespace what it should be.
func (k *Keeper) keep(ctx context.Context, namespace string) error {
	secret := &corev1.Secret{}
	err := k.client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: identity.SecretName}, secret)
	if apierrors.IsNotFound(err) {
		return k.create(ctx, namespace)
	}
	if err != nil {
		return fmt.Errorf("reading it: %w", err)
	}
	current := string(secret.Data[identity.SecretCurrent])
	if identity.ValidSecret(current) {
		k.remember(secret)
	}
	if secret.Type != corev1.SecretTypeOpaque {
		return fmt.Errorf("it is of type %s and not ours, so it is left alone; rotate it yourself, and delete it only if no broker uses it", secret.Type)
	}
	_, asked := secret.Annotations[RotateAnnotation]
	if !asked {
		if !identity.ValidSecret(current) {
			return errors.New("its key current holds no value that a broker takes; annotate it with " + RotateAnnotation + "=true to get a new one")
		}
		return nil
	}
	return k.rotate(ctx, secret)
}

// remember stores the values of a valid Secret.
func (k *Keeper) remember(secret *corev1.Secret) {
	if !bytes.Equal(k.kept[secret.Namespace][identity.SecretCurrent], secret.Data[identity.SecretCurrent]) {
		k.seen[secret.Namespace] = time.Now()
	}
	k.kept[secret.Namespace] = secret.Data
}

// create makes the Secret, with what it held before if that is known: proxies that run
// have it still. Nothing owns it: brokers need it longer than they need us.
func (k *Keeper) create(ctx context.Context, namespace string) error {
	data, what := k.kept[namespace], "it was deleted, and is back as it was"
	if data == nil {
		data, what = map[string][]byte{identity.SecretCurrent: []byte(identity.NewSecret())}, "it was missing, and has been made"
	}
	secret := &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: identity.SecretName, Labels: map[string]string{"app.kubernetes.io/managed-by": "sluice"}},
		Type:       corev1.SecretTypeOpaque,
		Data:       data,
	}
	return k.wrote(secret, what, k.client.Create(ctx, secret, client.FieldOwner(fieldManager)))
}

// wrote logs a write. Whoever was too late finds the other's work the next time.
func (k *Keeper) wrote(secret *corev1.Secret, what string, err error) error {
	if apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("writing it: %w", err)
	}
	k.remember(secret)
	k.logger.Info("the Secret by which brokers believe their proxies: "+what, "namespace", secret.Namespace, "secret", identity.SecretName)
	return nil
}
