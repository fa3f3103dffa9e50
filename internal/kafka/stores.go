package kafka

import (
	"bytes"
	"cmp"
	"crypto"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/pavlo-v-chernykh/keystore-go/v4"
	"software.sslmate.com/src/go-pkcs12"
)

func isJKS(data []byte) bool { return bytes.HasPrefix(data, []byte{0xFE, 0xED, 0xFE, 0xED}) }

func isPEM(data []byte) bool { return bytes.Contains(data, []byte("-----BEGIN")) }

// readTruststore returns the certificates in a store. As in Java, those of a key entry count too.
func readTruststore(data []byte, password string) ([]*x509.Certificate, error) {
	switch {
	case isJKS(data):
		return jksCertificates(data, password)
	case isPEM(data):
		certificates, _, err := readPEM(data)
		return certificates, err
	}
	certificates, err := pkcs12.DecodeTrustStore(data, password)
	if err == nil {
		return certificates, nil
	}
	if _, first, others, keyErr := pkcs12.DecodeChain(data, password); keyErr == nil {
		return append(others, first), nil
	}
	return nil, pkcs12Error(err, "ssl.truststore.password")
}

// readKeystore returns the keys in a store, each with its certificate chain.
func readKeystore(data []byte, storePassword, keyPassword string) ([]tls.Certificate, error) {
	switch {
	case isJKS(data):
		return jksKeys(data, storePassword, cmp.Or(keyPassword, storePassword))
	case isPEM(data):
		return pemKey(data, keyPassword)
	}
	key, first, others, err := pkcs12.DecodeChain(data, storePassword)
	if err != nil {
		return nil, pkcs12Error(err, "ssl.keystore.password")
	}
	return withCertificate(key, append([]*x509.Certificate{first}, others...))
}

func pkcs12Error(err error, password string) error {
	switch {
	case errors.Is(err, pkcs12.ErrIncorrectPassword):
		return fmt.Errorf("cannot open the PKCS12 file; check %s", password)
	case strings.Contains(err.Error(), "asn1:"):
		return errors.New("not a PEM, PKCS12 or JKS file")
	default:
		return err
	}
}

// withCertificate pairs a key with a chain, in which its own certificate comes first.
func withCertificate(key crypto.PrivateKey, chain []*x509.Certificate) ([]tls.Certificate, error) {
	signer, signs := key.(crypto.Signer)
	own := slices.IndexFunc(chain, func(certificate *x509.Certificate) bool {
		public, ok := certificate.PublicKey.(interface{ Equal(crypto.PublicKey) bool })
		return signs && ok && public.Equal(signer.Public())
	})
	if own < 0 {
		return nil, errors.New("no certificate matches the private key")
	}
	pair := tls.Certificate{PrivateKey: key, Leaf: chain[own], Certificate: [][]byte{chain[own].Raw}}
	for _, certificate := range slices.Delete(chain, own, own+1) {
		pair.Certificate = append(pair.Certificate, certificate.Raw)
	}
	return []tls.Certificate{pair}, nil
}

// loadJKS opens a JKS file. As in Java, the integrity check is skipped if there is no password.
func loadJKS(data []byte, password, property string) (keystore.KeyStore, error) {
	store := keystore.New(keystore.WithOrderedAliases(), keystore.WithCaseExactAliases())
	switch err := store.Load(bytes.NewReader(data), []byte(password)); {
	case err == nil:
	case !strings.Contains(err.Error(), "invalid digest"):
		return store, fmt.Errorf("invalid JKS file: %w", err)
	case password != "":
		return store, fmt.Errorf("cannot open the JKS file; check %s", property)
	}
	return store, nil
}

func jksCertificates(data []byte, password string) ([]*x509.Certificate, error) {
	store, err := loadJKS(data, password, "ssl.truststore.password")
	if err != nil {
		return nil, err
	}
	var all []keystore.Certificate
	for _, alias := range store.Aliases() {
		if entry, err := store.GetTrustedCertificateEntry(alias); err == nil {
			all = append(all, entry.Certificate)
		} else if chain, err := store.GetPrivateKeyEntryCertificateChain(alias); err == nil && len(chain) > 0 {
			all = append(all, chain[0])
		}
	}
	return parseJKSCertificates(all)
}

func parseJKSCertificates(entries []keystore.Certificate) (all []*x509.Certificate, err error) {
	for _, entry := range entries {
		certificate, err := x509.ParseCertificate(entry.Content)
		if err != nil {
			return nil, err
		}
		all = append(all, certificate)
	}
	return all, nil
}

func jksKeys(data []byte, storePassword, keyPassword string) (all []tls.Certificate, err error) {
	store, err := loadJKS(data, storePassword, "ssl.keystore.password")
	if err != nil {
		return nil, err
	}
	for _, alias := range store.Aliases() {
		if !store.IsPrivateKeyEntry(alias) {
			continue
		}
		entry, err := store.GetPrivateKeyEntry(alias, []byte(keyPassword))
		if err != nil {
			return nil, errWrongKeyPassword
		}
		key, err := parseKey(entry.PrivateKey)
		if err != nil {
			return nil, err
		}
		chain, err := parseJKSCertificates(entry.CertificateChain)
		if err != nil {
			return nil, err
		}
		pair, err := withCertificate(key, chain)
		if err != nil {
			return nil, err
		}
		all = append(all, pair...)
	}
	if len(all) == 0 {
		return nil, errors.New("the keystore has no private key")
	}
	return all, nil
}
