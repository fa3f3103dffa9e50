package kafka

import (
	"errors"
	"regexp"
	"strings"

	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

const jaasOptionSyntax = `([\w.-]+)\s*=\s*("(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|[^\s;"']+)\s*`

var (
	jaasEntry  = regexp.MustCompile(`^([\w.$]+)\s+(?i:required|requisite|sufficient|optional)\s*((?:` + jaasOptionSyntax + `)*);$`)
	jaasOption = regexp.MustCompile(jaasOptionSyntax)
	jaasEscape = regexp.MustCompile(`\\.`)
	// controlEscapes are those of Java's StreamTokenizer. Before any other character, a backslash
	// only quotes it.
	controlEscapes = map[string]string{`\a`: "\a", `\b`: "\b", `\f`: "\f", `\n`: "\n", `\r`: "\r", `\t`: "\t", `\v`: "\v"}
)

// mechanism returns the SASL mechanism with its credentials.
func (p clientProperties) mechanism() (sasl.Mechanism, error) {
	name := strings.ToUpper(p["sasl.mechanism"])
	if name != "PLAIN" && name != "SCRAM-SHA-256" && name != "SCRAM-SHA-512" {
		return nil, errors.New("sasl.mechanism must be PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512; for other mechanisms, pipe the output of kafka-acls.sh --list into --acls -")
	}
	login, err := readJAAS(p["sasl.jaas.config"])
	switch {
	case err != nil:
		return nil, err
	case name == "SCRAM-SHA-256":
		return login.AsSha256Mechanism(), nil
	case name == "SCRAM-SHA-512":
		return login.AsSha512Mechanism(), nil
	default:
		return plain.Auth{User: login.User, Pass: login.Pass}.AsMechanism(), nil
	}
}

// readJAAS returns the credentials in sasl.jaas.config.
func readJAAS(text string) (login scram.Auth, err error) {
	entry := jaasEntry.FindStringSubmatch(text)
	if entry == nil {
		return login, errors.New(`sasl.jaas.config must have the form: LOGIN_MODULE required username="NAME" password="PASSWORD";`)
	}
	if !strings.HasSuffix(entry[1], ".PlainLoginModule") && !strings.HasSuffix(entry[1], ".ScramLoginModule") {
		return login, errors.New("sasl.jaas.config must use Kafka's PlainLoginModule or ScramLoginModule")
	}
	for _, option := range jaasOption.FindAllStringSubmatch(entry[2], -1) {
		switch value := unquoteJAAS(option[2]); option[1] {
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

func unquoteJAAS(value string) string {
	if value[0] != '"' && value[0] != '\'' {
		return value
	}
	return jaasEscape.ReplaceAllStringFunc(value[1:len(value)-1], func(escape string) string {
		if control, ok := controlEscapes[escape]; ok {
			return control
		}
		return escape[1:]
	})
}
