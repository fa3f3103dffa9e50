package pods

import (
	"regexp"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// credentialTable holds the facts about a plaintext secret.
var credentialTable = []facts.Row{
	facts.Text("subject", []string{string(facts.Credential)},
		"the subject name (constant)",
		func(*credential) any { return string(facts.Credential) }, (*credential).root),
	facts.Text("container", nil,
		"the name of the container that receives it",
		(*credential).containerName, (*credential).root),
	facts.Text("form", []string{"password", "jaas", "key"},
		"the kind of secret: a bare password, a JAAS config that contains one, or a private key",
		func(c *credential) any { return c.kind }, (*credential).root),
	facts.Text("name", nil,
		"the variable, property or option that holds it; empty for a line in a script",
		func(c *credential) any { return c.label }, (*credential).root),
}

// credential is a password or other secret that is visible to anyone who can read the object.
type credential struct {
	*pod
	container *document.Node
	kind      string
	label     string
	at        script.Place
	// jaas is the JAAS config that holds it, if any.
	jaas string
}

// ContainerName returns the name of the container that has the secret.
func (c *credential) ContainerName() string { return c.container.Get("name").Text() }

func (c *credential) Named() facts.Subject { return facts.Credential }
func (c *credential) Called() string       { return "container " + c.container.Get("name").Text() }

func (c *credential) root() facts.Place  { return facts.PlaceOf(c.at) }
func (c *credential) containerName() any { return c.container.Get("name").Text() }

// maxCredentials is the maximum number of credentials reported per pod.
const maxCredentials = 64

// credentials appends the plaintext secrets in the pod to all. It searches the variables and
// commands of all containers, and the config of each process.
func (p *pod) credentials(all []facts.Instance) []facts.Instance {
	found := credentialFinder{pod: p, seen: map[script.Place]bool{}}
	for _, one := range p.Processes {
		found.process(one)
	}
	for _, container := range p.Containers() {
		if strings.HasPrefix(container.Get("name").Text(), "istio-") {
			continue
		}
		found.container = container
		for _, entry := range container.Get("env").Items() {
			value := entry.Get("value")
			found.setting(entry.Get("name").Text(), workload.Setting{Value: value.Text(), Known: true, Place: script.At(value)})
		}
		for _, words := range []string{"command", "args"} {
			for _, word := range container.Get(words).Items() {
				found.word(word)
			}
		}
	}
	for _, one := range found.all {
		all = append(all, one)
	}
	return all
}

// process searches the variables, JVM options and config of a process.
func (f *credentialFinder) process(p *workload.Process) {
	f.container = p.Container
	for name, set := range p.Variables() {
		if set.Node != nil && (set.Text != nil || set.Node.Key != "value") { // literal env entries are found with their container
			f.setting(name, set)
		}
	}
	for _, option := range p.JavaOptions() {
		f.option(option.Text, option.Place)
	}
	for name, set := range p.Lines() {
		if !isGenerated(p, name) {
			f.setting(name, set)
		}
	}
}

// koperatorKeystores is where Koperator mounts the keystores whose passwords it writes into the config.
const koperatorKeystores = "/var/run/secrets/java.io/keystores"

// isGenerated reports whether Koperator wrote a keystore password itself. It overrides any value from
// the resource, so no user can move it to a Secret.
func isGenerated(p *workload.Process, property string) bool {
	prefix, ok := strings.CutSuffix(property, "ssl.keystore.password")
	if !ok || p.Owner == nil || p.Owner.Resource != surroundings.KoperatorCluster.Name {
		return false
	}
	location, _ := p.Property(prefix + "ssl.keystore.location")
	return strings.HasPrefix(location.Value, koperatorKeystores)
}

// credentialFinder collects credentials, without duplicates.
type credentialFinder struct {
	*pod
	container *document.Node
	all       []*credential
	seen      map[script.Place]bool
}

func (f *credentialFinder) add(kind, name, jaas string, at script.Place) {
	if at.Node == nil || f.seen[at] || len(f.all) == maxCredentials {
		return
	}
	f.seen[at] = true
	f.all = append(f.all, &credential{f.pod, f.container, kind, name, at, jaas})
}

// setting checks a variable or property.
func (f *credentialFinder) setting(name string, set workload.Setting) {
	switch {
	case !set.Known || set.Value == "":
	case strings.Contains(set.Value, "PRIVATE KEY-----"):
		f.add("key", name, "", set.Place)
	case strings.Contains(set.Value, "LoginModule"):
		if _, ok := jaasPassword(set.Value); ok {
			f.add("jaas", name, set.Value, set.Place)
		}
	case isPasswordName(name) && isLiteralSecret(set.Value):
		f.add("password", name, "", set.Place)
	}
}

// option checks an option such as -Djavax.net.ssl.keyStorePassword=secret.
func (f *credentialFinder) option(text string, at script.Place) {
	name, value, ok := strings.Cut(strings.TrimLeft(text, "-"), "=")
	if ok && strings.HasPrefix(text, "-") && isPasswordName(name) && isLiteralSecret(value) {
		f.add("password", strings.TrimPrefix(name, "D"), "", at)
	}
}

// word checks a command-line argument, which may be a script that writes a JAAS file.
func (f *credentialFinder) word(node *document.Node) {
	text := node.Text()
	if strings.ContainsAny(text, " \n") {
		if strings.Contains(text, "LoginModule") {
			if offset, ok := jaasPassword(text); ok {
				f.add("jaas", "", text, script.Place{Node: node, Offset: offset})
			}
		}
		return
	}
	f.option(text, script.At(node))
}

// passwordNames are the suffixes of variable and property names that hold a secret.
var passwordNames = []string{"password", "passwords", "passwd", "client_secret", "client.secret", "secret_access_key", "encoder_secret", "encoder.secret", "keypass", "storepass"}

// isPasswordName reports whether name holds a secret. Truststore passwords do not count, because CA
// certificates are public.
func isPasswordName(name string) bool {
	for _, end := range passwordNames {
		if cut := len(name) - len(end); cut >= 0 && strings.EqualFold(name[cut:], end) {
			plain := strings.NewReplacer("_", "", ".", "").Replace(strings.ToLower(name))
			return !strings.Contains(plain, "truststore") && !strings.Contains(plain, "emptypassword")
		}
	}
	return false
}

// isLiteralSecret reports whether value is the secret itself. It is false for file paths,
// boolean-like values, and references that the kubelet, a shell, a Kafka config provider or a
// template expands.
func isLiteralSecret(value string) bool {
	value = strings.Trim(strings.TrimSpace(value), `"'`)
	switch {
	case value == "", strings.ContainsAny(value[:1], "$/<`"), strings.Contains(value, "${"), strings.Contains(value, "$("), strings.Contains(value, "{{"):
		return false
	default:
		return !facts.IsOneOf(value, "true", "false", "yes", "no", "none", "null")
	}
}

// jaasSecret matches a login module option that holds a secret.
var jaasSecret = regexp.MustCompile(`\b(?:password|clientSecret|oauth\.client\.secret|user_[\w.-]+)\s*=\s*\\?["']?([^"'\\;\s]*)`)

// jaasPassword returns the offset of the first literal secret in a JAAS config.
func jaasPassword(text string) (offset int, ok bool) {
	for _, at := range jaasSecret.FindAllStringSubmatchIndex(text, -1) {
		if isLiteralSecret(text[at[2]:at[3]]) {
			return at[2], true
		}
	}
	return 0, false
}
