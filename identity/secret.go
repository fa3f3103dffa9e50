package identity

import (
	"crypto/rand"
	"errors"
	"fmt"
	"regexp"
)

// secretText matches the characters that the plugin accepts (Secrets.java), which pass unchanged
// through an environment variable and an Envoy format string.
var secretText = regexp.MustCompile(`^[A-Za-z0-9+/=_.~-]+$`)

// ValidSecret reports whether brokers accept a value: 32 to 256 characters from the allowed set.
func ValidSecret(value string) bool {
	return 32 <= len(value) && len(value) <= 256 && secretText.MatchString(value)
}

// NewSecret returns a random secret. It joins two 128-bit rand.Text values, because one is shorter
// than the plugin's minimum.
func NewSecret() string { return rand.Text() + rand.Text() }

const manifest = `apiVersion: v1
kind: Secret
metadata:
  name: %[2]s
  namespace: %[1]s
  labels:
    app.kubernetes.io/managed-by: sluice
type: Opaque
stringData:
  %[3]s: %[4]s
`

// Secret returns the YAML of a namespace's Secret with a new random value. previous is the value
// being replaced, which brokers accept until the next rotation, or empty for a new Secret.
func Secret(namespace, previous string) (string, error) {
	if err := checkNamespace(namespace); err != nil {
		return "", err
	}
	text := fmt.Sprintf(manifest, namespace, SecretName, SecretCurrent, NewSecret())
	if previous == "" {
		return text, nil
	}
	if !ValidSecret(previous) {
		return "", errors.New("invalid previous value: it must have 32 to 256 characters from A-Z, a-z, 0-9 and +/=_.~-")
	}
	return text + fmt.Sprintf("  %s: %q\n", SecretPrevious, previous), nil
}
