package kafka

import (
	"bytes"
	"crypto"
	"crypto/cipher"
	"crypto/des"  //nolint:gosec // only decrypts the user's key
	"crypto/sha1" //nolint:gosec // likewise
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/base64"
	"encoding/binary"
	"encoding/pem"
	"errors"
	"regexp"
	"slices"
	"strings"
	"unicode/utf16"

	"github.com/youmark/pkcs8"
)

// pemBlock also matches a block on a single line, as in a properties file, which encoding/pem
// does not.
var pemBlock = regexp.MustCompile(`(?s)-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END [A-Z0-9 ]+-----`)

var errWrongKeyPassword = errors.New("cannot decrypt the private key; check ssl.key.password")

// readPEM returns the certificates and the private keys in PEM text.
func readPEM(data []byte) (certificates []*x509.Certificate, keys []pem.Block, err error) {
	for _, match := range pemBlock.FindAllStringSubmatch(string(data), -1) {
		content, err := base64.StdEncoding.DecodeString(strings.Join(strings.Fields(match[2]), ""))
		switch {
		case strings.Contains(match[2], "Proc-Type:"):
			return nil, nil, errors.New("the private key has OpenSSL's legacy encryption; convert it with openssl pkcs8 -topk8")
		case err != nil:
			return nil, nil, errors.New("a PEM block is not valid base64")
		case match[1] == "CERTIFICATE":
			certificate, err := x509.ParseCertificate(content)
			if err != nil {
				return nil, nil, err
			}
			certificates = append(certificates, certificate)
		case strings.HasSuffix(match[1], "PRIVATE KEY"):
			keys = append(keys, pem.Block{Type: match[1], Bytes: content})
		}
	}
	return certificates, keys, nil
}

// pemKey returns the private key in PEM text, with its chain.
func pemKey(data []byte, password string) ([]tls.Certificate, error) {
	chain, keys, err := readPEM(data)
	if err != nil {
		return nil, err
	}
	if len(keys) != 1 {
		return nil, errors.New("expected exactly one PEM private key, and its certificate")
	}
	var key crypto.PrivateKey
	if keys[0].Type == "ENCRYPTED PRIVATE KEY" {
		key, err = decryptKey(keys[0].Bytes, password)
	} else {
		key, err = parseKey(keys[0].Bytes)
	}
	if err != nil {
		return nil, err
	}
	return withCertificate(key, chain)
}

// parseKey parses an unencrypted key in any of the usual encodings.
func parseKey(der []byte) (crypto.PrivateKey, error) {
	if key, err := x509.ParsePKCS8PrivateKey(der); err == nil {
		return key, nil
	}
	if key, err := x509.ParsePKCS1PrivateKey(der); err == nil {
		return key, nil
	}
	if key, err := x509.ParseECPrivateKey(der); err == nil {
		return key, nil
	}
	return nil, errors.New("the private key is not a valid RSA, ECDSA or Ed25519 key")
}

// The supported encryption schemes of PKCS #8: OpenSSL's default, and PBE-SHA1-3DES, which Kafka
// can read on every Java version.
var (
	oidPBES2     = asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 5, 13}
	oidTripleDES = asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 12, 1, 3}
)

// decryptKey decrypts a PKCS #8 key.
func decryptKey(der []byte, password string) (key crypto.PrivateKey, err error) {
	damaged := errors.New("the encrypted private key is damaged")
	// crypto/cipher panics on an IV or ciphertext of the wrong length, and pkcs8 checks neither.
	defer func() {
		if recover() != nil {
			key, err = nil, damaged
		}
	}()
	var info struct {
		Algorithm pkix.AlgorithmIdentifier
		Data      []byte
	}
	switch _, err = asn1.Unmarshal(der, &info); {
	case err != nil:
		return nil, damaged
	case password == "":
		return nil, errors.New("the private key is encrypted; set ssl.key.password")
	case info.Algorithm.Algorithm.Equal(oidPBES2):
		key, err = pkcs8.ParsePKCS8PrivateKey(der, []byte(password))
	case info.Algorithm.Algorithm.Equal(oidTripleDES):
		key, err = decryptTripleDES(info.Algorithm.Parameters.FullBytes, info.Data, password)
	default:
		return nil, errors.New("the private key's encryption is not supported; convert it with openssl pkcs8 -topk8 -v2 aes-256-cbc")
	}
	if err != nil {
		return nil, errWrongKeyPassword
	}
	return key, nil
}

// decryptTripleDES implements pbeWithSHAAnd3-KeyTripleDES-CBC, which no library exports for a key
// outside a PKCS12 file.
func decryptTripleDES(parameters, data []byte, password string) (crypto.PrivateKey, error) {
	var pbe struct {
		Salt       []byte
		Iterations int
	}
	if _, err := asn1.Unmarshal(parameters, &pbe); err != nil {
		return nil, err
	}
	const forKey, forIV, keySize = 1, 2, 24
	block, err := des.NewTripleDESCipher(deriveKey(forKey, password, pbe.Salt, pbe.Iterations, keySize)) //nolint:gosec // see the import
	if err != nil {
		return nil, err
	}
	cipher.NewCBCDecrypter(block, deriveKey(forIV, password, pbe.Salt, pbe.Iterations, des.BlockSize)).CryptBlocks(data, data)
	return x509.ParsePKCS8PrivateKey(data) // ignores the padding
}

// deriveKey is the key derivation of RFC 7292, appendix B.2, with SHA-1.
func deriveKey(purpose byte, password string, salt []byte, iterations, size int) (key []byte) {
	const v = sha1.BlockSize
	fill := func(text []byte) []byte { return bytes.Repeat(text, v)[:(len(text)+v-1)/v*v] }
	var encoded []byte
	for _, unit := range utf16.Encode([]rune(password + "\x00")) {
		encoded = binary.BigEndian.AppendUint16(encoded, unit)
	}
	input := slices.Concat(fill([]byte{purpose}), fill(salt), fill(encoded))
	for len(key) < size {
		sum := sha1.Sum(input) //nolint:gosec // see the import
		for range iterations - 1 {
			sum = sha1.Sum(sum[:]) //nolint:gosec // see the import
		}
		key = append(key, sum[:]...)
		addend := fill(sum[:])
		for block := range slices.Chunk(input[v:], v) {
			for i, carry := v-1, 1; i >= 0; i-- {
				carry += int(block[i]) + int(addend[i])
				block[i], carry = byte(carry), carry>>8
			}
		}
	}
	return key[:size]
}
