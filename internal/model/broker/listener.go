package broker

import (
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/workload"
)

// Auth is how a listener authenticates clients.
type Auth string

// The values of Auth. They are also those of the fact clients_known_by.
const (
	AuthNone        Auth = "nothing"
	AuthCertificate Auth = "certificate"
	AuthSASL        Auth = "password"
	AuthUnknown     Auth = "unknown"
	// AuthMesh is only a result of Listener.PrincipalFrom.
	AuthMesh Auth = "mesh"
)

// AuthToken is the result of Listener.PrincipalFrom for service account tokens. It has no type, because
// it is also a value of pods.AuthMethod.
const AuthToken = "token"

// StrimziOAuthBuilder is the principal builder of Strimzi's OAuth library. It names clients as Kafka's does.
const StrimziOAuthBuilder = "io.strimzi.kafka.oauth.server.OAuthKafkaPrincipalBuilder"

// The classes of the plugin that give a listener mesh identity.
const (
	MeshEngineFactory    = identity.PlugInPackage + "MeshIdentitySslEngineFactory"
	MeshPrincipalBuilder = identity.PlugInPackage + "MeshPrincipalBuilder"
)

// Listener is a Kafka listener and what it requires of its clients.
type Listener struct {
	workload.Listener
	// Protocol is its security protocol, or empty if the protocol map is unknown or lacks it. Certain is
	// false if a source that cannot be read may set another.
	Protocol string
	Certain  bool
	// Controller is true for a KRaft controller listener.
	Controller bool
	// MeshIdentity is true if it reads the sidecar's identity header in place of a TLS handshake. Its Auth
	// is then AuthCertificate, because the sidecar has verified one.
	MeshIdentity bool
	Auth         Auth
	// Certificate is whether a TLS listener requires a client certificate. It is unknown for
	// ssl.client.auth=requested, which leaves that to each client.
	Certificate mesh.Answer
	// Mechanisms lists the enabled SASL mechanisms in uppercase, separated by commas, if they are known.
	Mechanisms string
	// Builder is its principal builder class. It is empty for Kafka's own.
	Builder Value
	// Tokens is nil unless it validates service account tokens.
	Tokens *Tokens
	// Validator is nil unless it is known to enable OAUTHBEARER.
	Validator *Validator
}

// TerminatesTLS reports whether clients speak TLS to the broker. A listener with mesh identity has the
// protocol SSL too, but receives plaintext from the sidecar.
func (l *Listener) TerminatesTLS() bool { return workload.IsTLS(l.Protocol) && !l.MeshIdentity }

// UsesSASL reports whether the protocol is SASL_PLAINTEXT or SASL_SSL.
func (l *Listener) UsesSASL() bool { return strings.HasPrefix(l.Protocol, "SASL_") }

// IsPlaintext reports whether the protocol is PLAINTEXT.
func (l *Listener) IsPlaintext() bool { return l.Protocol == "PLAINTEXT" }

// Requires returns whether a client has to use SASL, and present a certificate to the broker. Both are
// empty if the protocol is not certain.
func (l *Listener) Requires() (sasl, certificate mesh.Answer) {
	switch {
	case !l.Certain:
		return "", ""
	case l.TerminatesTLS() && !l.UsesSASL():
		return mesh.No, l.Certificate
	default:
		return mesh.AnswerOf(l.UsesSASL()), mesh.No
	}
}

// PrincipalFrom returns what a client's principal is derived from. A third-party builder makes that unknown.
func (l *Listener) PrincipalFrom() Auth {
	switch {
	case l.MeshIdentity && l.Builder.Text == MeshPrincipalBuilder:
		return AuthMesh
	case l.Tokens != nil && l.Tokens.BySubject && (l.Builder.IsEmpty() || l.Builder.Text == StrimziOAuthBuilder):
		return AuthToken
	case !l.Builder.IsEmpty():
		return AuthUnknown
	default:
		return l.Auth
	}
}

// Describe formats listeners for a message, as in "CLIENTS:9092, 9093".
func Describe(listeners ...Listener) string {
	names := make([]string, len(listeners))
	for i := range listeners {
		names[i] = strings.TrimPrefix(listeners[i].Name+":"+strconv.Itoa(listeners[i].Port), ":")
	}
	return strings.Join(names, ", ")
}

type listenerSet struct {
	all []Listener
	// known is false if there may be others, or if the protocol of one is not certain.
	known     bool
	protocols workload.Protocols
	mapKnown  bool
}

// Listeners returns the listeners that the config shows. The port is 0 if it is only known at run time.
// The caller must not change the result.
func (c *Config) Listeners() []Listener { return c.listenerSet().all }

// ListenersKnown reports whether Listeners is complete, and each protocol is certain.
func (c *Config) ListenersKnown() bool { return c.listenerSet().known }

// ListenersWhere returns the listeners that match.
func (c *Config) ListenersWhere(matches func(*Listener) bool) (found []Listener) {
	all := c.Listeners()
	for i := range all {
		if matches(&all[i]) {
			found = append(found, all[i])
		}
	}
	return found
}

// HasMeshIdentity reports whether a listener is known to use mesh identity.
func (c *Config) HasMeshIdentity() bool {
	return slices.ContainsFunc(c.Listeners(), func(l Listener) bool { return l.MeshIdentity })
}

// Listener returns the listener with an uppercase name. It may be one that only other nodes bind, as the
// controller listener is for a broker. Its port is then 0.
func (c *Config) Listener(name string) *Listener {
	set := c.listenerSet()
	if at := slices.IndexFunc(set.all, func(l Listener) bool { return l.Name == name }); at >= 0 {
		return &set.all[at]
	}
	return new(c.readListener(workload.Listener{Name: name}, false))
}

// ListenerOn returns the listener on a port. Only its port is set if the config shows none.
func (c *Config) ListenerOn(port int) *Listener {
	all := c.Listeners()
	if at := slices.IndexFunc(all, func(l Listener) bool { return l.Port == port }); at >= 0 {
		return &all[at]
	}
	return &Listener{Listener: workload.Listener{Port: port}, Auth: AuthUnknown}
}

// Protocols returns listener.security.protocol.map, or Kafka's default, for a caller that changes it.
func (c *Config) Protocols() (protocols workload.Protocols, known bool) {
	return c.process.Protocols(workload.ReadListeners(c.Value(ListenersProperty).Written()))
}

// Advertised returns the entries of advertised.listeners as they are written, or else the result of
// LegacyAdvertised.
func (c *Config) Advertised() []workload.Listener {
	if legacy := c.LegacyAdvertised(); legacy != nil {
		return []workload.Listener{*legacy}
	}
	return workload.ReadListeners(c.Value(AdvertisedProperty).Written())
}

// ForListener returns a listener's own value of a property, or else the broker-wide one.
func (c *Config) ForListener(listener, name string) Value {
	return c.PropertiesOf(listener).value(name)
}

// overriding returns the value that counts of two, of which own has the longer prefix.
func overriding(own, shared Value) Value {
	if own.Set && !own.IsEmpty() {
		return own
	}
	shared.Unknown = shared.Unknown || own.Unknown
	return shared
}

func (c *Config) listenerSet() *listenerSet {
	if c.listeners != nil {
		return c.listeners
	}
	set := &listenerSet{}
	if c.listeners = set; c.process == nil {
		return set
	}
	value := c.Value(ListenersProperty)
	written := workload.ReadListeners(value.Written())
	set.protocols, _ = c.process.Protocols(written)
	set.mapKnown = !c.Value(ProtocolMapProperty).Unknown
	set.known = value.Set && !value.Unknown && set.mapKnown
	for _, one := range written {
		listener := c.readListener(one, true)
		set.all = append(set.all, listener)
		set.known = set.known && listener.Certain
	}
	return set
}

// readListener reads a listener's properties. bound is false if only other nodes have them.
func (c *Config) readListener(address workload.Listener, bound bool) Listener {
	l := Listener{Listener: address, Protocol: c.listeners.protocols.Of(address.Name), Auth: AuthUnknown, Certificate: mesh.Unknown}
	if c.process == nil {
		return l
	}
	l.Certain = c.listeners.mapKnown && l.Protocol != ""
	l.Controller = slices.Contains(c.process.ControllerListeners(), l.Name)
	l.Builder = CustomBuilder(c.ForListener(l.Name, PrincipalBuilderProperty))
	// Kafka only creates an SSL engine for a listener with TLS.
	l.MeshIdentity = c.ForListener(l.Name, identity.EngineFactoryProperty).Text == MeshEngineFactory &&
		(!l.Certain || workload.IsTLS(l.Protocol) || c.Value(workload.ListenerProperty(l.Name, identity.EngineFactoryProperty)).Set)
	switch {
	case l.MeshIdentity:
		l.Certificate = mesh.Yes
	case l.Certain && !workload.IsTLS(l.Protocol):
		l.Certificate = mesh.No
	case bound:
		l.Certificate = c.requiresCertificate(l.Name)
	}
	if l.UsesSASL() {
		if mechanisms := c.ForListener(l.Name, MechanismsProperty); !mechanisms.Unknown {
			l.Mechanisms = strings.ToUpper(strings.Join(mechanisms.List(), ","))
		}
		l.ReadOAuth(c.PropertiesOf(l.Name))
	}
	if l.Certain {
		l.Auth = AuthOf(l.Protocol, l.Certificate)
	}
	return l
}

// ProtocolOf returns the name of a security protocol.
func ProtocolOf(tls, sasl bool) string {
	switch {
	case tls && sasl:
		return "SASL_SSL"
	case tls:
		return "SSL"
	case sasl:
		return "SASL_PLAINTEXT"
	default:
		return "PLAINTEXT"
	}
}

// AuthOf returns how a listener with that protocol authenticates. certificate is whether it requires one.
func AuthOf(protocol string, certificate mesh.Answer) Auth {
	switch {
	case protocol == "":
		return AuthUnknown
	case strings.HasPrefix(protocol, "SASL_"):
		return AuthSASL
	case protocol != "SSL", certificate == mesh.No:
		return AuthNone
	case certificate == mesh.Yes:
		return AuthCertificate
	default:
		return AuthUnknown
	}
}

func (c *Config) requiresCertificate(listener string) mesh.Answer {
	value := c.ForListener(listener, ClientAuthProperty)
	if value.IsEmpty() && c.process.Distribution.Name == "bitnami-kafka" && c.process.Reading == workload.Read {
		return mesh.Unknown // its scripts default to "required" or KAFKA_TLS_CLIENT_AUTH
	}
	return RequiresCertificate(value)
}

// RequiresCertificate interprets a value of ssl.client.auth.
func RequiresCertificate(clientAuth Value) mesh.Answer {
	switch {
	case clientAuth.Unknown:
		return mesh.Unknown
	case strings.EqualFold(clientAuth.Text, "required"):
		return mesh.Yes
	case clientAuth.Text == "", strings.EqualFold(clientAuth.Text, "none"):
		return mesh.No
	default:
		return mesh.Unknown
	}
}

// CustomBuilder clears a value of principal.builder.class that names Kafka's own class.
func CustomBuilder(class Value) Value {
	if strings.HasPrefix(class.Text, "org.apache.kafka.common.security.authenticator.") {
		class.Text = ""
	}
	return class
}
