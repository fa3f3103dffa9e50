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
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
)

// Destination is the address that a command connects to.
type Destination struct {
	Address
	// Opens is true if the command only tests whether the port is open.
	Opens bool
	// At is the position of the address in the command.
	At script.Place
}

// dialPrograms maps programs that are known to open connections to their argument parsers.
var dialPrograms = dialParsers()

func dialParsers() map[string]func([]script.Word) Destination {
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

// DialNames lists the programs that ReadDialled recognizes.
var DialNames = slices.Sorted(maps.Keys(dialPrograms))

// DialHints lists substrings for a quick prefilter: a command line that runs one of these programs
// contains at least one.
var DialHints = []string{"nc -", "ncat", "netcat", "wait-for", "dockerize", "curl", "wget", "--bootstrap-server"}

// ReadDialled returns the address that a command connects to. ok is false if there is none, if it
// is unknown, or if it is the pod itself, which bypasses the proxy.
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

// String formats the destination as host:port.
func (d Destination) String() string { return net.JoinHostPort(d.Host, strconv.Itoa(d.Port)) }

// ReadAddress parses text as host:port. word provides the position.
func ReadAddress(word script.Word, text string) (to Destination, ok bool) {
	host, port, err := net.SplitHostPort(text)
	number, portErr := strconv.Atoi(port)
	return Destination{Address: Address{host, number}, At: word.Place}, err == nil && portErr == nil
}

// netcatValued lists the options that take a value in any netcat variant.
const netcatValued = "ceGIiMmOPpqsTVwXx"

// readNetcat parses netcat's options, host and port. With -z, netcat sends no data.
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
			i++ // the value is the next argument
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

// readWaitForPort parses the arguments of Bitnami's wait-for-port.
func readWaitForPort(words []script.Word) Destination {
	host := script.ReadOptions(words).First("--host")
	if host == nil || slices.ContainsFunc(words, func(word script.Word) bool { return strings.Contains(word.Text, "free") }) {
		return Destination{}
	}
	port, _ := strconv.Atoi(words[len(words)-1].Text)
	return Destination{Address: Address{host.Text, port}, Opens: true, At: host.Place}
}

// readWaitFor parses the arguments of the wait-for scripts, which take host:port.
func readWaitFor(words []script.Word) Destination {
	for _, word := range words {
		if to, ok := ReadAddress(word, word.Text); ok {
			to.Opens = true
			return to
		}
	}
	return Destination{}
}

// readDockerize parses -wait tcp://host:port.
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

// readDownload parses the first URL argument.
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

// ReadKafkaTool returns the first broker in a Kafka tool's --bootstrap-server.
func ReadKafkaTool(words []script.Word) Destination {
	servers := script.ReadOptions(words).First("--bootstrap-server")
	if servers == nil {
		return Destination{}
	}
	first, _, _ := strings.Cut(servers.Text, ",")
	to, _ := ReadAddress(servers.Word, first)
	return to
}

// DemandsMTLS reports whether the pods behind an address are certain to reject plaintext. The pods'
// full labels are unknown, so it returns false if any PeerAuthentication in their namespace has a
// selector.
func DemandsMTLS(ctx context.Context, state surroundings.Surroundings, address, namespace string) bool {
	host, found := topology.Resolve(ctx, state, topology.Origin{Namespace: namespace}, address).Service()
	if !found || topology.ExternalName(host.Service) != "" || mesh.OfNamespace(ctx, host.Namespace, state) != mesh.Yes {
		return false
	}
	policies, _ := state.Objects(ctx, surroundings.PeerAuthentication, host.Namespace)
	if slices.ContainsFunc(policies, func(policy surroundings.Object) bool { return policy.Root.At("spec", "selector", "matchLabels") != nil }) {
		return false
	}
	demanded, known := mesh.PeerMode(ctx, state, mesh.Inbound{Namespace: host.Namespace})
	return known == surroundings.Found && demanded.Mode == "STRICT"
}
