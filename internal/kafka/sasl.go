package kafka

import (
	"errors"
	"strings"

	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"github.com/sluice-dev/sluice/internal/kafka/jaas"
)

// setSASL sets the mechanism with its credentials.
func (p clientProperties) setSASL(options *Options) error {
	name := strings.ToUpper(p["sasl.mechanism"])
	switch {
	case name == tokenMechanism:
		return p.setToken(options)
	case name != "PLAIN" && name != "SCRAM-SHA-256" && name != "SCRAM-SHA-512":
		return errors.New("sasl.mechanism must be PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER; for other mechanisms, pipe the output of kafka-acls.sh --list into --acls -")
	case p[loginHandlerProperty] != "":
		return errors.New(loginHandlerProperty + " is not supported with a password; remove it, or pipe the output of kafka-acls.sh --list into --acls -")
	}
	login, err := readJAAS(p["sasl.jaas.config"])
	switch {
	case err != nil:
		return err
	case name == "SCRAM-SHA-256":
		options.SASL = login.AsSha256Mechanism()
	case name == "SCRAM-SHA-512":
		options.SASL = login.AsSha512Mechanism()
	default:
		options.SASL = plain.Auth{User: login.User, Pass: login.Pass}.AsMechanism()
	}
	return nil
}

// readJAAS returns the credentials in sasl.jaas.config.
func readJAAS(text string) (login scram.Auth, err error) {
	module, options := jaas.Parse(text)
	if module == "" {
		return login, errors.New(`sasl.jaas.config must have the form: LOGIN_MODULE required username="NAME" password="PASSWORD";`)
	}
	if !strings.HasSuffix(module, ".PlainLoginModule") && !strings.HasSuffix(module, ".ScramLoginModule") {
		return login, errors.New("sasl.jaas.config must use Kafka's PlainLoginModule or ScramLoginModule")
	}
	for name, value := range options {
		switch name {
		case "username":
			login.User = value
		case "password":
			login.Pass = value
		case "tokenauth":
			login.IsToken = strings.EqualFold(value, "true")
		default:
			return login, errors.New("sasl.jaas.config only supports the options username, password and tokenauth")
		}
	}
	if login.User == "" || login.Pass == "" {
		return login, errors.New("sasl.jaas.config needs a username and a password")
	}
	return login, nil
}
