package kafka

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"syscall"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kerr"
)

var (
	// ErrNoAuthorizer means that the brokers do not use ACLs.
	ErrNoAuthorizer = errors.New("the broker has no authorizer, so all operations are allowed")
	// ErrPermissionDenied means that the client lacks a permission on the cluster.
	ErrPermissionDenied = errors.New("permission denied")
)

// responseError converts the error code of a response. needs says which permission the request
// requires.
func responseError(code int16, message *string, needs string) error {
	switch code {
	case 0:
		return nil
	case kerr.ClusterAuthorizationFailed.Code:
		return fmt.Errorf("%w: %s", ErrPermissionDenied, needs)
	case kerr.SecurityDisabled.Code:
		return ErrNoAuthorizer
	}
	known := kerr.TypedErrorForCode(code)
	text := known.Description
	if message != nil && *message != "" {
		text = *message
	}
	return &codeError{known, fmt.Sprintf("the broker returned error %d (%s): %q", code, known.Message, text)}
}

// codeError is an error code in a response.
type codeError struct {
	code *kerr.Error
	text string
}

func (e *codeError) Error() string { return e.text }

// dialError is a failure before the first request.
type dialError struct{ error }

func (e *dialError) Unwrap() error { return e.error }

// closedByPeer reports whether an open connection was closed from the other side.
func closedByPeer(err error) bool {
	if _, early := errors.AsType[*dialError](err); early {
		return false
	}
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, io.ErrClosedPipe) ||
		errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE)
}

// handshakeError names the client property that fixes a failed TLS handshake.
func handshakeError(err error) error {
	advice := "check that the listener uses TLS"
	if _, is := errors.AsType[x509.HostnameError](err); is {
		advice = "use a name from the certificate, or set ssl.endpoint.identification.algorithm to an empty value"
	} else if _, is := errors.AsType[*tls.CertificateVerificationError](err); is {
		advice = "check ssl.truststore.location or ssl.truststore.certificates"
	} else if isAlert(err) {
		advice = checkKeystore
	}
	return fmt.Errorf("TLS handshake failed: %w; %s", err, advice)
}

const checkKeystore = "if the listener requires a client certificate, check ssl.keystore.location or ssl.keystore.key"

// isAlert reports whether the broker sent a TLS alert.
func isAlert(err error) bool {
	failed, is := errors.AsType[*net.OpError](err)
	return is && failed.Op == "remote error"
}

// explain says why an address returned no response, and what to do.
func (o *Options) explain(address string, err error) error {
	if early, is := errors.AsType[*dialError](err); is {
		return fmt.Errorf("connecting to %s: %w", address, early.error)
	}
	switch {
	// A broker first answers a bad token with a challenge, for which franz-go has no error value.
	case o.SASL != nil && o.SASL.Name() == tokenMechanism && (errors.Is(err, kerr.SaslAuthenticationFailed) || strings.Contains(err.Error(), "oauth response")):
		return fmt.Errorf("%s rejected the token; check that it has not expired, and has the audience and the issuer that the listener expects", address)
	case errors.Is(err, kerr.SaslAuthenticationFailed):
		return fmt.Errorf("%s rejected the SASL credentials; check sasl.mechanism, and the username and password in sasl.jaas.config", address)
	case errors.Is(err, kerr.UnsupportedSaslMechanism):
		return fmt.Errorf("%s does not enable the SASL mechanism %s; check sasl.mechanism", address, o.SASL.Name())
	case errors.Is(err, kerr.IllegalSaslState):
		return fmt.Errorf("%s does not use SASL; check security.protocol", address)
	case isAlert(err):
		return fmt.Errorf("%s rejected the TLS connection: %w; %s", address, err, checkKeystore)
	case errors.Is(err, os.ErrDeadlineExceeded):
		return fmt.Errorf("%s did not respond within %s", address, requestTimeout)
	case closedByPeer(err):
		return fmt.Errorf("%s closed the connection without responding; %s", address, o.closedAdvice())
	case errors.Is(err, kbin.ErrNotEnoughData):
		return fmt.Errorf("%s sent a truncated response", address)
	// franz-go has no error values for the next two.
	case strings.Contains(err.Error(), "tls alert"):
		return fmt.Errorf("%s uses TLS; set security.protocol to SSL or SASL_SSL in --command-config", address)
	case strings.Contains(err.Error(), "response size"):
		return fmt.Errorf("%s does not appear to be a Kafka listener; check the port", address)
	default:
		return fmt.Errorf("%s: %w", address, err)
	}
}

// closedAdvice lists the likely reasons for which a broker closes a connection.
func (o *Options) closedAdvice() string {
	switch {
	case o.TLS != nil && o.SASL == nil:
		return "if the listener requires SASL or a client certificate, set them in --command-config"
	case o.TLS != nil:
		return checkKeystore
	case o.SASL != nil:
		return "if the listener uses TLS, set security.protocol=SASL_SSL"
	case o.Dial != nil:
		return "if the listener uses TLS or SASL, pass the client properties with --command-config"
	default:
		return "if the listener uses TLS or SASL, pass the client properties with --command-config; " +
			"if it uses mesh identity, connect from a pod that the mesh admits, or use --live"
	}
}
