package certs

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/internal/kube"
)

// Bounds of the exponential backoff after a failure.
const (
	minBackoff = time.Second
	maxBackoff = time.Minute
)

// Authority manages the webhook's certificates. Each replica runs one.
type Authority struct {
	Options
	client client.WithWatch
	server *serverClock
	woken  chan struct{}

	// current is the state that was last read or written, without the CA key.
	current atomic.Pointer[state]
	// memory replaces the Secret if there is none. Only reconcile uses it.
	memory state
	// unpublished holds the reason why API servers may not trust the leaf, or a nil error.
	unpublished atomic.Pointer[error]
	metrics     *Metrics
	streak      failureStreak
}

// New returns an Authority. It does not contact the cluster.
func New(config *rest.Config, options Options) (*Authority, error) {
	if err := options.complete(); err != nil {
		return nil, err
	}
	a := &Authority{Options: options, woken: make(chan struct{}, 1)}
	if options.Clock == nil {
		a.Clock = clock.RealClock{}
		a.server = &serverClock{clock: a.Clock}
		config = rest.CopyConfig(config)
		config.Wrap(a.server.wrap)
	}
	var err error
	if a.client, err = kube.NewClient(config); err != nil {
		return nil, fmt.Errorf("creating the client for certificates: %w", err)
	}
	notYet := errors.New("no certificate has been issued yet")
	a.unpublished.Store(&notYet)
	a.metrics = newMetrics(a)
	return a, nil
}

// Start reconciles the certificates until the context is canceled.
func (a *Authority) Start(ctx context.Context) error {
	a.watch(ctx)
	pause := minBackoff
	for {
		err := a.reconcile(ctx)
		if ctx.Err() != nil {
			return nil //nolint:nilerr // cancellation is not a failure
		}
		a.report(err)
		until := a.Lifetimes.until(a.now(), a.current.Load())
		if err == nil {
			pause = minBackoff
		} else {
			// Always wait the minimum backoff, so that watch events cannot cause a tight retry
			// loop.
			if !a.sleep(ctx) {
				return nil
			}
			until, pause = pause, min(2*pause, maxBackoff)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-a.Clock.After(until):
		case <-a.woken:
		}
	}
}

// sleep waits for minBackoff and reports whether the context is still active.
func (a *Authority) sleep(ctx context.Context) bool {
	select {
	case <-ctx.Done():
		return false
	case <-a.Clock.After(minBackoff):
		return true
	}
}

// wake triggers an immediate reconcile.
func (a *Authority) wake() {
	select {
	case a.woken <- struct{}{}:
	default:
	}
}

// now returns the API server's time, or that of the test clock.
func (a *Authority) now() time.Time {
	if a.server != nil {
		return a.server.now()
	}
	return a.Clock.Now()
}

// reconcile reads the Secret, renews what is due, and publishes the CA bundle. Only then does it
// start serving the resulting certificate.
func (a *Authority) reconcile(ctx context.Context) error {
	// A replica that loses a write race finds the winner's result on the next read. Many losses in
	// a row indicate another problem.
	const races = 5
	sync := a.syncSecret
	if a.inMemory() {
		sync = a.syncMemory
	}
	for range races {
		s, err := sync(ctx)
		if apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) {
			continue
		}
		if err != nil {
			// The CA bundle may need restoring even if the Secret is unavailable.
			if held := a.current.Load(); held != nil {
				err = errors.Join(err, a.publish(ctx, held))
			}
			return err
		}
		err = a.publish(ctx, &s)
		s.signer = nil
		a.current.Store(&s)
		return err
	}
	return &failure{step: stepWrite, err: fmt.Errorf("writing Secret %s: %d conflicts in a row", a.Secret, races)}
}

// syncSecret brings the Secret up to date and returns its state.
func (a *Authority) syncSecret(ctx context.Context) (state, error) {
	secret := &corev1.Secret{}
	err := a.client.Get(ctx, a.Secret, secret)
	missing := apierrors.IsNotFound(err)
	if err != nil && !missing {
		return state{}, &failure{stepRead, fmt.Errorf("reading Secret %s: %w", a.Secret, err)}
	}
	if !missing && secret.Type != SecretType {
		return state{}, &failure{stepForeign, fmt.Errorf("the Secret %s has type %s and is not managed by Sluice; delete it or configure a different Secret", a.Secret, secret.Type)}
	}
	stored, damage := decode(secret.Data)
	held := a.current.Load()
	if held == nil {
		held = &state{}
	}
	next, steps, err := a.Lifetimes.next(a.now(), stored, *held, a.Names)
	if err != nil {
		return state{}, &failure{stepWrite, fmt.Errorf("issuing a certificate: %w", err)}
	}
	if len(steps) == 0 && damage == nil {
		return next, nil
	}
	data, err := next.encode()
	if err != nil {
		return state{}, &failure{stepWrite, fmt.Errorf("encoding the certificates: %w", err)}
	}
	if sameData(data, secret.Data) {
		return next, nil
	}
	if missing {
		err = a.create(ctx, data)
	} else {
		secret.Data = data
		err = a.client.Update(ctx, secret, client.FieldOwner(FieldManager))
	}
	if apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) {
		return state{}, err
	}
	if err != nil {
		return state{}, &failure{stepWrite, fmt.Errorf("writing Secret %s: %w", a.Secret, err)}
	}
	a.metrics.rotated(&stored, &next)
	a.Logger.LogAttrs(ctx, slog.LevelInfo, "certificates renewed", slog.String("secret", a.Secret.String()), slog.Bool("secretWasMissing", missing),
		slog.Any("steps", steps), slog.Time("authorityUntil", next.authorities[0].NotAfter),
		slog.Time("certificateUntil", next.leaf.Leaf.NotAfter), slog.Int("authorities", len(next.authorities)))
	if damage != nil {
		a.Logger.LogAttrs(ctx, slog.LevelWarn, "the certificate Secret was corrupt", slog.String("secret", a.Secret.String()), slog.Any("error", damage))
		a.warn("CertificatesDamaged", fmt.Sprintf("Secret %s had invalid content and was repaired: %v. Only Sluice should write to it.", a.Secret, damage))
	}
	return next, nil
}

// create creates the Secret, owned by the Service if that exists.
func (a *Authority) create(ctx context.Context, data map[string][]byte) error {
	secret := &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: a.Secret.Namespace, Name: a.Secret.Name, Labels: map[string]string{
			"app.kubernetes.io/name": "sluice", "app.kubernetes.io/component": "certificates", "app.kubernetes.io/managed-by": "sluice",
		}},
		Type: SecretType, Data: data,
	}
	service := &corev1.Service{}
	// Outside the cluster there is no Service, and the owner is optional.
	if a.Service != "" && a.client.Get(ctx, client.ObjectKey{Namespace: a.Secret.Namespace, Name: a.Service}, service) == nil {
		secret.OwnerReferences = []metav1.OwnerReference{{APIVersion: "v1", Kind: "Service", Name: service.Name, UID: service.UID}}
	}
	return a.client.Create(ctx, secret, client.FieldOwner(FieldManager))
}

// GetCertificate implements tls.Config.GetCertificate.
func (a *Authority) GetCertificate(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	s := a.current.Load()
	if s == nil {
		return nil, errors.New("no certificate has been issued yet")
	}
	// After the machine resumes from suspend, a handshake may arrive before the timer fires.
	if !valid(s.leaf.Leaf, a.now()) {
		a.wake()
	}
	return s.leaf, nil
}

// Check returns an error if API servers would reject the current certificate.
func (a *Authority) Check() error {
	s := a.current.Load()
	if s == nil {
		return errors.New("no certificate has been issued yet")
	}
	if leaf := s.leaf.Leaf; !valid(leaf, a.now()) {
		return fmt.Errorf("the certificate is only valid from %s to %s", leaf.NotBefore.UTC().Format(time.RFC3339), leaf.NotAfter.UTC().Format(time.RFC3339))
	}
	return *a.unpublished.Load()
}
