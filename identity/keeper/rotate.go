package keeper

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/meshid/rotation"
)

// rotate handles a rotation request, or leaves it on the Secret for the next pass.
func (k *Keeper) rotate(ctx context.Context, secret *corev1.Secret) error {
	if err := k.checkProxies(ctx, secret); err != nil {
		k.record(ctx, secret, corev1.EventTypeWarning, reasonWaiting,
			fmt.Sprintf("Rotation is waiting: %v. It resumes by itself; remove the annotation %s to cancel it.", err, RotateAnnotation))
		if identity.ValidSecret(string(secret.Data[identity.SecretCurrent])) {
			return nil
		}
		// No broker can restart with an invalid value, so the request would wait forever.
		secret.Data = k.lastValid[secret.Namespace]
		return k.finishWrite(secret, "had an invalid value and has been restored", k.client.Update(ctx, secret, client.FieldOwner(fieldManager)))
	}
	previous := k.lastValid[secret.Namespace][identity.SecretCurrent]
	if previous == nil { // current is invalid, and this replica never saw a valid one
		previous = secret.Data[identity.SecretPrevious]
	}
	delete(secret.Annotations, RotateAnnotation)
	secret.Data = map[string][]byte{identity.SecretCurrent: []byte(identity.NewSecret())}
	if identity.ValidSecret(string(previous)) {
		secret.Data[identity.SecretPrevious] = previous
	}
	err := k.client.Update(ctx, secret, client.FieldOwner(fieldManager))
	if err == nil {
		k.record(ctx, secret, corev1.EventTypeNormal, reasonRotated, "The Secret has a new value. Restart the brokers and controllers one at a time so that their proxies use it.")
	}
	return k.finishWrite(secret, "has a new value; restart the brokers before the next rotation", err)
}

// checkProxies returns why a rotation is unsafe now, or nil.
func (k *Keeper) checkProxies(ctx context.Context, secret *corev1.Secret) error {
	if len(k.lastValid[secret.Namespace][identity.SecretPrevious]) == 0 {
		return nil // the rotation drops no value
	}
	history := rotation.HistoryOf(secret)
	if history.Changed.IsZero() {
		// The managedFields were cleared. The value is at least as old as our first read of it.
		history.Changed = k.seen[secret.Namespace]
	}
	return history.Check(ctx, k.client, secret.Namespace)
}
