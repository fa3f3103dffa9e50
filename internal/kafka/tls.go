package kafka

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// tlsConfig converts the ssl.* properties.
func (p clientProperties) tlsConfig() (config *tls.Config, err error) {
	config = &tls.Config{}
	if config.MinVersion, config.MaxVersion, err = p.tlsVersions(); err != nil {
		return nil, err
	}
	if config.RootCAs, err = p.truststore(); err != nil {
		return nil, err
	}
	if config.Certificates, err = p.keystore(); err != nil {
		return nil, err
	}
	switch algorithm, set := p["ssl.endpoint.identification.algorithm"]; {
	case !set, strings.EqualFold(algorithm, "https"):
	case algorithm == "":
		// Go cannot skip only the hostname check, so the chain is verified separately.
		config.InsecureSkipVerify, config.VerifyConnection = true, verifyChain(config.RootCAs)
	default:
		return nil, errors.New("ssl.endpoint.identification.algorithm must be https, or empty to skip hostname verification")
	}
	return config, nil
}

// verifyChain accepts any broker certificate that the roots have signed.
func verifyChain(roots *x509.CertPool) func(tls.ConnectionState) error {
	return func(state tls.ConnectionState) error {
		options := x509.VerifyOptions{Roots: roots, Intermediates: poolOf(state.PeerCertificates[1:])}
		if _, err := state.PeerCertificates[0].Verify(options); err != nil {
			return &tls.CertificateVerificationError{UnverifiedCertificates: state.PeerCertificates, Err: err}
		}
		return nil
	}
}

func poolOf(certificates []*x509.Certificate) *x509.CertPool {
	pool := x509.NewCertPool()
	for _, certificate := range certificates {
		pool.AddCert(certificate)
	}
	return pool
}

// tlsVersions returns the range of versions that the properties allow, from TLS 1.2 up.
func (p clientProperties) tlsVersions() (lowest, highest uint16, err error) {
	lowest, highest = tls.VersionTLS12, tls.VersionTLS13
	switch p["ssl.protocol"] {
	case "", "TLS", "TLSv1.3":
	case "TLSv1.2":
		highest = tls.VersionTLS12
	default:
		return 0, 0, errors.New("ssl.protocol must be TLSv1.2 or TLSv1.3")
	}
	if enabled := strings.Fields(strings.ReplaceAll(p["ssl.enabled.protocols"], ",", " ")); len(enabled) > 0 {
		if !slices.Contains(enabled, "TLSv1.2") {
			lowest = tls.VersionTLS13
		}
		if !slices.Contains(enabled, "TLSv1.3") {
			highest = tls.VersionTLS12
		}
	}
	if lowest > highest {
		return 0, 0, errors.New("ssl.enabled.protocols and ssl.protocol must allow TLSv1.2 or TLSv1.3")
	}
	return lowest, highest, nil
}

// truststore returns the trusted certificates, or nil for the system's.
func (p clientProperties) truststore() (*x509.CertPool, error) {
	data, property, err := p.store("ssl.truststore", "ssl.truststore.certificates")
	if err != nil || property == "" {
		return nil, err
	}
	certificates, err := readTruststore(data, p["ssl.truststore.password"])
	if err == nil && len(certificates) == 0 {
		err = errors.New("the truststore has no certificates")
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", property, err)
	}
	return poolOf(certificates), nil
}

// keystore returns the client certificates, if any.
func (p clientProperties) keystore() ([]tls.Certificate, error) {
	if (p["ssl.keystore.key"] == "") != (p["ssl.keystore.certificate.chain"] == "") {
		return nil, errors.New("set both ssl.keystore.key and ssl.keystore.certificate.chain, or neither")
	}
	data, property, err := p.store("ssl.keystore", "ssl.keystore.key")
	if err != nil || property == "" {
		return nil, err
	}
	if chain := p["ssl.keystore.certificate.chain"]; chain != "" {
		data, property = append(data, "\n"+chain...), property+" and ssl.keystore.certificate.chain"
	}
	certificates, err := readKeystore(data, p["ssl.keystore.password"], p["ssl.key.password"])
	if err != nil {
		return nil, fmt.Errorf("%s: %w", property, err)
	}
	return certificates, nil
}

// store returns the content of a keystore or truststore and the property that sets it, or "". The
// content determines the format, as it does in Java for JKS and PKCS12.
func (p clientProperties) store(prefix, inline string) (data []byte, property string, err error) {
	location := prefix + ".location"
	switch {
	case !slices.Contains([]string{"", "JKS", "PKCS12", "PEM"}, strings.ToUpper(p[prefix+".type"])):
		return nil, "", fmt.Errorf("%s.type must be PEM, PKCS12 or JKS", prefix)
	case p[inline] != "" && p[location] != "":
		return nil, "", fmt.Errorf("set either %s or %s, not both", location, inline)
	case p[inline] != "":
		return []byte(p[inline]), inline, nil
	case p[location] == "":
		return nil, "", nil
	}
	if data, err = readStore(p[location]); err != nil {
		return nil, "", fmt.Errorf("%s: %w", location, err)
	}
	return data, location, nil
}
