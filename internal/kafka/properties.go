package kafka

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/magiconair/properties"

	"github.com/sluice-dev/sluice/internal/files/input"
)

// maxFileSize limits a properties file, keystore or truststore.
const maxFileSize = 4 << 20

// clientProperties holds a client config. No error quotes a value, not even a path: one misplaced
// backslash makes the next line's password a part of it.
type clientProperties map[string]string

// securityProperty matches the names that affect security, and that are safe to print.
var securityProperty = regexp.MustCompile(`^(ssl|sasl|security)\.[a-z0-9._]+$`)

// supportedProperties maps each supported security property to its only supported value, if any.
var supportedProperties = map[string]string{
	"security.protocol": "", "sasl.mechanism": "", "sasl.jaas.config": "",
	loginHandlerProperty: "", tokenURLProperty: "", "sasl.oauthbearer.jwt.retriever.class": "org.apache.kafka.common.security.oauthbearer.FileJwtRetriever",
	"ssl.truststore.type": "", "ssl.truststore.location": "", "ssl.truststore.password": "", "ssl.truststore.certificates": "",
	"ssl.keystore.type": "", "ssl.keystore.location": "", "ssl.keystore.password": "", "ssl.keystore.key": "", "ssl.keystore.certificate.chain": "",
	"ssl.key.password": "", "ssl.endpoint.identification.algorithm": "", "ssl.protocol": "", "ssl.enabled.protocols": "",
	"ssl.keymanager.algorithm": "SunX509", "ssl.trustmanager.algorithm": "PKIX",
}

// ReadCommandConfig reads the security settings of a Kafka client properties file, as taken by
// kafka-acls.sh --command-config. It ignores other properties, including bootstrap.servers.
func ReadCommandConfig(path string) (Options, error) {
	content, err := input.ReadFile(path, maxFileSize)
	if err != nil {
		return Options{}, fmt.Errorf("%s: %w", path, err)
	}
	options, err := parseCommandConfig(content.Data)
	if err != nil {
		return Options{}, fmt.Errorf("%s: %w", path, err)
	}
	return options, nil
}

func parseCommandConfig(data []byte) (options Options, err error) {
	p, err := parseProperties(data)
	if err != nil {
		return options, err
	}
	protocol := strings.ToUpper(p["security.protocol"])
	switch protocol {
	case "":
		if len(p) > 0 {
			return options, errors.New("the file has TLS or SASL settings but no security.protocol; set it to SSL, SASL_SSL or SASL_PLAINTEXT")
		}
	case "PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL":
	default:
		return options, errors.New("security.protocol must be PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL")
	}
	if strings.HasPrefix(protocol, "SASL") {
		if err := p.setSASL(&options); err != nil {
			return options, err
		}
	}
	if strings.HasSuffix(protocol, "SSL") {
		options.TLS, err = p.tlsConfig()
	}
	return options, err
}

// parseProperties returns the security properties, or an error if one is not supported.
func parseProperties(data []byte) (clientProperties, error) {
	// Kafka's tools read the file as Latin-1.
	loader := properties.Loader{Encoding: properties.ISO_8859_1, DisableExpansion: true}
	text := strings.ReplaceAll(string(input.Text(data)), "\r\n", "\n")
	if strings.Contains(text, "\x00") {
		return nil, errors.New("not a text file in Latin-1 or UTF-8; expected Kafka client properties")
	}
	all, err := loader.LoadBytes([]byte(text + "\n"))
	if err != nil {
		return nil, errors.New(`not a valid properties file; check that each \u has four hex digits, and write a backslash as \\`)
	}
	p := clientProperties{}
	_, providers := all.Get("config.providers")
	for _, name := range all.Keys() {
		value, _ := all.Get(name)
		value = strings.TrimSpace(value)
		only, supported := supportedProperties[name]
		switch {
		case !securityProperty.MatchString(name), !supported && value == "", strings.HasPrefix(name, "sasl.login.refresh."):
		case name == "sasl.username", name == "sasl.password", name == "sasl.mechanisms", name == "ssl.ca.location":
			return nil, fmt.Errorf("%s is a librdkafka property; use those of Kafka's Java client, such as sasl.jaas.config and ssl.truststore.location", name)
		case !supported:
			return nil, fmt.Errorf("%s is not supported; remove it, or pipe the output of kafka-acls.sh --list into --acls -", name)
		case only != "" && !strings.EqualFold(value, only):
			return nil, fmt.Errorf("%s is only supported with the value %s", name, only)
		case providers && strings.Contains(value, "${"):
			return nil, fmt.Errorf("%s refers to a config provider, which is not supported; write the value itself", name)
		default:
			p[name] = value
		}
	}
	return p, nil
}

// readStore reads a keystore or truststore. Its errors do not contain the path.
func readStore(path string) ([]byte, error) {
	file, err := input.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }()
	return input.ReadBytes(file, maxFileSize)
}

// Protocol returns the value of security.protocol that the options amount to.
func (o *Options) Protocol() string {
	protocol := "PLAINTEXT"
	if o.TLS != nil {
		protocol = "SSL"
	}
	if o.SASL != nil || o.NeedsToken {
		return "SASL_" + protocol
	}
	return protocol
}
