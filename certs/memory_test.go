package certs

import (
	"bytes"
	"context"
	"crypto/x509"
	"log/slog"
	"testing"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// oneConfiguration is a cluster with one ValidatingWebhookConfiguration, and a clock.
type oneConfiguration struct {
	client.WithWatch
	clock.RealClock
	t      *testing.T
	now    time.Time
	bundle []byte
	writes int
}

func (c *oneConfiguration) Now() time.Time { return c.now }

func (c *oneConfiguration) Get(_ context.Context, _ client.ObjectKey, object client.Object, _ ...client.GetOption) error {
	configuration, ok := object.(*admissionregistrationv1.ValidatingWebhookConfiguration)
	if !ok {
		c.t.Fatalf("read a %T", object)
	}
	configuration.Webhooks = []admissionregistrationv1.ValidatingWebhook{{Name: "a", ClientConfig: admissionregistrationv1.WebhookClientConfig{CABundle: c.bundle}}}
	return nil
}

func (c *oneConfiguration) Patch(_ context.Context, object client.Object, _ client.Patch, _ ...client.PatchOption) error {
	c.bundle = object.(*admissionregistrationv1.ValidatingWebhookConfiguration).Webhooks[0].ClientConfig.CABundle
	c.writes++
	return nil
}

// start returns a new replica that has reconciled once.
func (c *oneConfiguration) start() *Authority {
	a, err := New(&rest.Config{Host: "http://127.0.0.1:1"}, Options{
		Names: wanted, ValidatingConfiguration: "a", Lifetimes: brief, Clock: c, Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		c.t.Fatal(err)
	}
	a.client = c
	c.reconcile(a)
	return a
}

func (c *oneConfiguration) reconcile(replicas ...*Authority) {
	for _, a := range replicas {
		if err := a.reconcile(c.t.Context()); err != nil {
			c.t.Fatal(err)
		}
	}
}

func (c *oneConfiguration) trusts(a *Authority) bool {
	leaf, err := a.GetCertificate(nil)
	if err != nil || a.Check() != nil {
		return false
	}
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(c.bundle)
	_, err = leaf.Leaf.Verify(x509.VerifyOptions{DNSName: wanted[1], Roots: pool, CurrentTime: c.now})
	return err == nil
}

func (c *oneConfiguration) size() int { return bytes.Count(c.bundle, []byte("BEGIN CERTIFICATE")) }

func TestReplicasWithoutSecretAreAllTrustedAndThenWriteNothing(t *testing.T) {
	c := &oneConfiguration{t: t, now: epoch, bundle: []byte("garbage")}
	first, second := c.start(), c.start()
	c.reconcile(first, second, first)
	if !c.trusts(first) || !c.trusts(second) || c.writes != 2 {
		t.Errorf("trusted: %t and %t, after %d writes", c.trusts(first), c.trusts(second), c.writes)
	}
}

func TestReplicaAddsItsDroppedCAAgain(t *testing.T) {
	c := &oneConfiguration{t: t, now: epoch}
	old := c.start()
	var last *Authority
	for range maxJoined {
		last = c.start()
	}
	if c.trusts(old) || c.size() != maxJoined {
		t.Fatalf("the oldest CA is still among %d", c.size())
	}
	before := c.writes
	c.reconcile(old, last, old, last)
	if !c.trusts(old) || !c.trusts(last) || c.size() != maxJoined || c.writes != before+1 {
		t.Errorf("trusted: %t and %t, with %d CAs after %d writes", c.trusts(old), c.trusts(last), c.size(), c.writes-before)
	}
}

func TestRenewalsWithoutSecretStayTrustedAndDropExpiredCAs(t *testing.T) {
	c := &oneConfiguration{t: t, now: epoch}
	first, second := c.start(), c.start()
	const rotations = 4
	for c.now.Before(epoch.Add(rotations * brief.Authority * 2 / 3)) {
		c.now = c.now.Add(30 * time.Minute)
		for _, a := range []*Authority{first, second} {
			if c.reconcile(a); !c.trusts(first) || !c.trusts(second) {
				t.Fatalf("a leaf is not trusted at %s", c.now)
			}
		}
	}
	if c.size() != 4 || c.writes != 2*(1+rotations) {
		t.Errorf("%d CAs after %d writes", c.size(), c.writes)
	}
}
