package live

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/internal/meshid/superusers"
	"github.com/sluice-dev/sluice/internal/model/topology"
)

// selfProperty holds the SPIFFE ID that a broker sends to itself.
const selfProperty = "sluice.identity.self"

// header returns the PROXY protocol v2 header that a broker writes for a connection to itself. It
// mirrors HeaderWriter.java in the plugin.
func header(id, secret string) []byte {
	const (
		signature        = "\r\n\r\n\x00\r\nQUIT\n"
		proxy, tcp4      = 0x21, 0x11
		addressesLength  = 12
		idTLV, secretTLV = 0xE0, 0xE1
	)
	sized := func(to []byte, value string) []byte {
		return append(binary.BigEndian.AppendUint16(to, uint16(len(value))), value...)
	}
	body := sized(append(make([]byte, addressesLength, addressesLength+1), idTLV), id)
	body = sized(append(body, secretTLV), secret)
	return sized(append([]byte(signature), proxy, tcp4), string(body))
}

// readSecret returns a secret that the broker accepts.
func (b *Broker) readSecret(ctx context.Context, config *rest.Config) (string, error) {
	reader, err := kube.NewClient(config)
	if err != nil {
		return "", err
	}
	mounted := b.VolumeAt(b.Process.Container, identity.SecretDirectory+"/"+identity.SecretCurrent)
	key := client.ObjectKey{Namespace: b.Object.Namespace, Name: cmp.Or(mounted.At("secret", "secretName").Text(), identity.SecretName)}
	ctx, cancel := context.WithTimeout(ctx, kube.RequestTimeout)
	defer cancel()
	var secret corev1.Secret
	if err := reader.Get(ctx, key, &secret); err != nil {
		return "", fmt.Errorf("reading Secret %s: %w", key, err)
	}
	// After a rotation the kubelet takes up to a minute to update the broker's files. The previous
	// value is in both the old and the new ones.
	for _, name := range []string{identity.SecretPrevious, identity.SecretCurrent} {
		if value := strings.TrimRight(string(secret.Data[name]), "\r\n"); identity.ValidSecret(value) {
			return value, nil
		}
	}
	return "", fmt.Errorf("the key %q of Secret %s is missing or invalid; check it with sluice audit", identity.SecretCurrent, key)
}

func (b *Broker) text(property string) string {
	setting, _ := b.Process.Property(property)
	return strings.TrimSpace(setting.Value)
}

// self returns the broker's own identity. Its trust domain is empty if the config does not show it.
func (b *Broker) self() identity.ID {
	if id, ok := superusers.ParseName(b.text(selfProperty), ""); ok {
		return id
	}
	first, _, _ := strings.Cut(b.text(identity.TrustDomainsProperty), ",")
	return identity.ID{TrustDomain: strings.TrimSpace(first), Namespace: b.Object.Namespace, Account: topology.ServiceAccount(b.Pod)}
}

// administrator returns the identity to act as, and its principal: the broker's own if that is a
// super user. An operator's brokers authenticate with certificates, so there it is the first super
// user that is a service account. If there is none, it is the broker's own all the same.
func (b *Broker) administrator() (id identity.ID, principal string) {
	form, self := b.text(identity.NameProperty), b.self()
	self.TrustDomain = cmp.Or(self.TrustDomain, "cluster.local")
	own := "User:" + self.Name(form)
	if slices.Contains(b.Authorization.SuperUsers, own) {
		return self, own
	}
	if id, user, ok := superusers.FirstAccount(b.Authorization.SuperUsers, form, b.text(identity.TrustDomainsProperty)); ok {
		return id, user
	}
	return self, own
}

// Naming returns the function that gives a service account's principal on these brokers, or nil if
// they have no mesh identity or their config does not show it.
func (c *Cluster) Naming() func(namespace, name string) string {
	for _, broker := range c.Pods {
		form, set := broker.Process.Property(identity.NameProperty)
		domain := broker.self().TrustDomain
		ambiguous := broker.text(selfProperty) == "" && strings.Contains(broker.text(identity.TrustDomainsProperty), ",")
		if domain != "" && !ambiguous && (form.Known || !set) {
			return func(namespace, name string) string {
				return "User:" + identity.ID{TrustDomain: domain, Namespace: namespace, Account: name}.Name(strings.TrimSpace(form.Value))
			}
		}
	}
	return nil
}
