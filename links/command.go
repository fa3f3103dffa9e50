package links

import (
	"context"
	"maps"
	"net"
	"net/netip"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
)

// Destination is whom a command connects to.
type Destination struct {
	Address
	// Opens is true when the command only opens a connection, to see whether that works.
	Opens bool
	// At is where the command says whom.
	At script.Place
}

// dialPrograms are the programs that are known to connect to others, with what reads
// their arguments.
var dialPrograms = readersOfDials()

func readersOfDials() map[string]func([]script.Word) Destination {
	readers := map[string]func([]script.Word) Destination{
		"nc": readNetcat, "ncat": readNetcat, "netcat": readNetcat, "wait-for-port": readWaitForPort,
		"wait-for-it.sh": readWaitFor, "wait-for-it": readWaitFor, "wait-for.sh": readWaitFor, "wait-for": readWaitFor,
		"dockerize": readDockerize, "curl": readDownload, "wget": readDownload,
	}
	for _, tool := range catalogue.WithSuffix(catalogue.KafkaTools) {
		readers[tool] = ReadKafkaTool
	}
	return readers
}

// DialNames are the names of these programs.
var DialNames = slices.Sorted(maps.Keys(dialPrograms))

// DialHints are texts of which one stands in each command line with such a program.
var DialHints = []string{"nc -", "ncat", "netcat", "wait-for", "dockerize", "curl", "wget", "--bootstrap-server"}

// ReadDialled reads whom a command connects to. ok is false where that is nobody, cannot
// be seen, or is the pod itself, whose proxy then stands aside.
func ReadDialled(words []script.Word) (to Destination, ok bool) {
	read := dialPrograms[path.Base(words[0].Text)]
	if read == nil {
		return Destination{}, false
	}
	to = read(words[1:])
	address, err := netip.ParseAddr(to.Host)
	here := strings.EqualFold(to.Host, "localhost") || err == nil && (address.IsLoopback() || address.IsUnspecified())
	return to, to.Host != "" && !strings.ContainsAny(to.Host, "$`") && to.Port > 0 && !here
}

// String writes whom as host:port.
func (d Destination) String() string { return net.JoinHostPort(d.Host, strconv.Itoa(d.Port)) }

// ReadAddress reads host:port.
func ReadAddress(word script.Word, text string) (to Destination, ok bool) {
	host, port, err := net.SplitHostPort(text)
	number, wrong := strconv.Atoi(port)
	return Destination{Address: Address{host, number}, At: word.Place}, err == nil && wrong == nil
}

// netcatValued are the letters of netcat's options that take a value, in all its kinds.
const netcatValued = "ceGIiMmOPpqsTVwXx"

// readNetcat reads the options, a host and a port. With -z nothing is said.
func readNetcat(words []script.Word) (to Destination) {
	var operands []script.Word
	for i := 0; i < len(words); i++ {
		letters, isOption := strings.CutPrefix(words[i].Text, "-")
		if !isOption || letters == "" {
			operands = append(operands, words[i])
			continue
		}
		valued := strings.IndexAny(letters, netcatValued)
		if strings.HasPrefix(letters, "-") {
			continue
		}
		if valued == len(letters)-1 {
			i++ // the value is a word of its own
		}
		if valued >= 0 {
			letters = letters[:valued]
		}
		to.Opens = to.Opens || strings.Contains(letters, "z")
	}
	if len(operands) < 2 {
		return Destination{}
	}
	to.Host, to.At = operands[0].Text, operands[0].Place
	to.Port, _ = strconv.Atoi(operands[1].Text)
	return to
}

// readWaitForPort reads the program of Bitnami's images.
func readWaitForPort(words []script.Word) Destination {
	host := script.ReadOptions(words).First("--host")
	if host == nil || slices.ContainsFunc(words, func(word script.Word) bool { return strings.Contains(word.Text, "free") }) {
		return Destination{}
	}
	port, _ := strconv.Atoi(words[len(words)-1].Text)
	return Destination{Address: Address{host.Text, port}, Opens: true, At: host.Place}
}

// readWaitFor reads the scripts of that name, which are given host:port.
func readWaitFor(words []script.Word) Destination {
	for _, word := range words {
		if to, ok := ReadAddress(word, word.Text); ok {
			to.Opens = true
			return to
		}
	}
	return Destination{}
}

// readDockerize reads -wait tcp://host:port.
func readDockerize(words []script.Word) Destination {
	for _, word := range words {
		if _, address, isTCP := strings.Cut(word.Text, "tcp://"); isTCP {
			to, _ := ReadAddress(word, address)
			to.Opens = true
			return to
		}
	}
	return Destination{}
}

// readDownload reads the first URL.
func readDownload(words []script.Word) Destination {
	for _, word := range words {
		if !strings.Contains(word.Text, "://") {
			continue
		}
		address, err := url.Parse(word.Text)
		if err != nil {
			return Destination{}
		}
		port, err := strconv.Atoi(address.Port())
		if err != nil {
			port = map[string]int{"http": 80, "https": 443}[address.Scheme]
		}
		return Destination{Address: Address{address.Hostname(), port}, At: word.Place}
	}
	return Destination{}
}

// ReadKafkaTool reads the first of the brokers that a tool of Kafka is given.
func ReadKafkaTool(words []script.Word) Destination {
	servers := script.ReadOptions(words).First("--bootstrap-server")
	if servers == nil {
		return Destination{}
	}
	first, _, _ := strings.Cut(servers.Text, ",")
	to, _ := ReadAddress(servers.Word, first)
	return to
}

// DemandsMTLS reports whether the pods of a Service certainly refuse plaintext on the port
// that is dialled. They are known by the labels that the Service selects, so that a policy
// for others of their labels leaves it open.
func DemandsMTLS(ctx context.Context, around surroundings.Surroundings, dialled, namespace string) bool {
	host, known := mesh.ResolveHost(ctx, around, dialled, namespace)
	if known != surroundings.Found || mesh.OfNamespace(ctx, host.Namespace, around) != mesh.Yes {
		return false
	}
	policies, _ := around.Objects(ctx, surroundings.PeerAuthentication, host.Namespace)
	if slices.ContainsFunc(policies, func(policy surroundings.Object) bool { return policy.Root.At("spec", "selector", "matchLabels") != nil }) {
		return false
	}
	demanded, known := mesh.PeerMode(ctx, around, mesh.Inbound{Namespace: host.Namespace})
	return known == surroundings.Found && demanded.Mode == "STRICT"
}
