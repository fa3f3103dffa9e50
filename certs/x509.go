package certs

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"fmt"
	"net"
	"slices"
	"time"
)

// newAuthority creates a CA that can sign only leaf certificates.
func (l Lifetimes) newAuthority(now time.Time) (*x509.Certificate, *ecdsa.PrivateKey, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, nil, err
	}
	template := &x509.Certificate{
		NotBefore: now.Add(-l.Skew), NotAfter: now.Add(l.Authority),
		KeyUsage:              x509.KeyUsageCertSign | x509.KeyUsageDigitalSignature,
		BasicConstraintsValid: true, IsCA: true, MaxPathLenZero: true,
		// Use a unique name, so that verifiers never pick the wrong CA.
		Subject: pkix.Name{CommonName: "sluice-ca-" + rand.Text()},
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return nil, nil, err
	}
	certificate, err := x509.ParseCertificate(der)
	return certificate, key, err
}

// newLeaf issues a serving certificate that expires no later than its CA.
func (l Lifetimes) newLeaf(now time.Time, authority *x509.Certificate, signer crypto.Signer, names []string) (*tls.Certificate, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	end := now.Add(l.Leaf)
	if authority.NotAfter.Before(end) {
		end = authority.NotAfter
	}
	template := &x509.Certificate{
		NotBefore: now.Add(-l.Skew), NotAfter: end,
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
		BasicConstraintsValid: true,
		Subject:               pkix.Name{CommonName: "sluice"},
	}
	template.DNSNames, template.IPAddresses = split(names)
	der, err := x509.CreateCertificate(rand.Reader, template, authority, key.Public(), signer)
	if err != nil {
		return nil, err
	}
	leaf, err := x509.ParseCertificate(der)
	if err != nil {
		return nil, err
	}
	return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key, Leaf: leaf}, nil
}

// valid reports whether a certificate is valid at the given time.
func valid(certificate *x509.Certificate, now time.Time) bool {
	return !now.Before(certificate.NotBefore) && now.Before(certificate.NotAfter)
}

// created returns when a certificate was issued. NotBefore is earlier by Skew.
func (l Lifetimes) created(certificate *x509.Certificate) time.Time {
	return certificate.NotBefore.Add(l.Skew)
}

// due returns when to renew a certificate: after two thirds of its lifetime, or of the configured
// lifetime if that is shorter.
func (l Lifetimes) due(certificate *x509.Certificate, life time.Duration) time.Time {
	created := l.created(certificate)
	return created.Add(min(life, certificate.NotAfter.Sub(created)) / 3 * 2)
}

// names returns a leaf's DNS and IP subject alternative names.
func names(leaf *x509.Certificate) []string {
	list := slices.Clone(leaf.DNSNames)
	for _, address := range leaf.IPAddresses {
		list = append(list, address.String())
	}
	return list
}

// covers reports whether a leaf is valid for all the given names.
func covers(leaf *x509.Certificate, wanted []string) bool {
	hosts, addresses := split(wanted)
	for _, host := range hosts {
		if !slices.Contains(leaf.DNSNames, host) {
			return false
		}
	}
	for _, address := range addresses {
		if !slices.ContainsFunc(leaf.IPAddresses, func(has net.IP) bool { return has.Equal(address) }) {
			return false
		}
	}
	return true
}

// issuer returns the index of the CA that a leaf verifies against, or -1. It does not check current
// validity. It verifies at the leaf's expiry, when both are valid because no leaf outlives its CA.
func issuer(leaf *x509.Certificate, authorities []*x509.Certificate) int {
	return slices.IndexFunc(authorities, func(authority *x509.Certificate) bool {
		pool := x509.NewCertPool()
		pool.AddCert(authority)
		_, err := leaf.Verify(x509.VerifyOptions{Roots: pool, CurrentTime: leaf.NotAfter})
		return err == nil
	})
}

// nameConstraints is the OID of the Name Constraints extension (RFC 5280, section 4.2.1.10).
var nameConstraints = asn1.ObjectIdentifier{2, 5, 29, 30}

// maySign returns an error if API servers would reject leaves signed by this certificate.
func maySign(authority *x509.Certificate) error {
	name := authority.Subject.CommonName
	switch {
	case !authority.IsCA, authority.KeyUsage != 0 && authority.KeyUsage&x509.KeyUsageCertSign == 0:
		return fmt.Errorf("certificate %s is not allowed to sign certificates", name)
	case len(authority.UnhandledCriticalExtensions) > 0:
		return fmt.Errorf("certificate %s has an unknown critical extension: %v", name, authority.UnhandledCriticalExtensions[0])
	case len(authority.ExtKeyUsage)+len(authority.UnknownExtKeyUsage) > 0,
		slices.ContainsFunc(authority.Extensions, func(e pkix.Extension) bool { return e.Id.Equal(nameConstraints) }):
		return fmt.Errorf("certificate %s has extended key usages or name constraints", name)
	}
	return nil
}

// checkKey returns an error unless key belongs to the certificate.
func checkKey(key crypto.Signer, certificate *x509.Certificate) error {
	public, ok := key.Public().(interface{ Equal(crypto.PublicKey) bool })
	if !ok || !public.Equal(certificate.PublicKey) {
		return fmt.Errorf("the key does not match certificate %s", certificate.Subject.CommonName)
	}
	return nil
}
