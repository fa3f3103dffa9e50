package mutators

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// The properties of a listener with the classes of the plug-in, in principal/.
const (
	engineFactoryProperty    = identity.EngineFactoryProperty
	engineFactoryClass       = "dev.sluice.kafka.MeshIdentitySslEngineFactory"
	principalBuilderProperty = "principal.builder.class"
	principalBuilderClass    = "dev.sluice.kafka.MeshPrincipalBuilder"
)

// listenerPlan is what a process needs so that its listeners take the identity.
type listenerPlan struct {
	properties []property
	ports      []int
	// open says that a listener takes the identity, or may once the pod has its proxy.
	open bool
	// unserved says that nobody can tell whether Services have the ports.
	unserved bool
	// refuses says that a listener takes the identity already, and gets none.
	refuses bool
	// widening is set if the properties make ANONYMOUS a super user while an authorizer is on.
	widening string
}

// planListeners decides which listeners take the identity: those in plaintext that get it in
// a header, and those that take it already. The others are left alone, each for its reason:
// nodes reach each other over a listener in plaintext as before.
func planListeners(ctx context.Context, review *Review, process *workload.Process, now phase, header *header) (listenerPlan, *hindrance) {
	setting, found := visible(process, "listeners")
	if found != nil {
		return listenerPlan{}, found
	}
	if found := header.refusedByControllers(process); found != nil {
		return listenerPlan{}, found
	}
	protocols, ok := process.Protocols(workload.ReadListeners(setting.Value))
	if !ok {
		_, found := visible(process, "listener.security.protocol.map")
		return listenerPlan{}, found
	}
	plan := listenerPlan{unserved: !header.allServices}
	names, others := plan.choose(ctx, review, process, setting, protocols, header)
	if len(names)+len(others) == 0 {
		return plan, &hindrance{verdict.PrincipalNoFilter, near(setting, process), fmt.Sprintf(
			"container %s has no plaintext listener: TLS and SASL know their clients already", process.Name())}
	}
	plan.open = len(names) > 0
	if !review.proxied() {
		// Which filters there are is asked again once the pod has its proxy.
		known := len(others)
		others = slices.DeleteFunc(others, func(other *hindrance) bool { return other.why == verdict.PrincipalNoFilter })
		plan.open = plan.open || len(others) < known
	}
	for _, other := range others {
		review.skipAt(other.why, other.near, other.message)
	}
	if len(names) == 0 {
		return plan, nil
	}
	if len(others) > 0 {
		now = now.withPlaintext(review, process)
	}
	if found := plan.wants(ctx, review, process, protocols, names, now); found != nil {
		return listenerPlan{}, found
	}
	found = plan.blocked(process)
	return plan, found
}

// choose returns the names of the listeners that take the identity, and why others do not.
func (l *listenerPlan) choose(
	ctx context.Context, review *Review, process *workload.Process, setting workload.Setting, protocols workload.Protocols, header *header,
) (names []string, others []*hindrance) {
	for _, listener := range workload.ReadListeners(setting.Value) {
		protocol := protocols.Of(listener.Name)
		already := protocol == "SSL" && wantsHeader(process, listener.Name)
		if !already && protocol != "PLAINTEXT" {
			continue
		}
		missing := header.missing(ctx, listener.Name, listener.Port)
		if missing != nil && missing.near.Node == nil {
			missing.near = near(setting, process)
		}
		if missing != nil && !already {
			missing.message = fmt.Sprintf("left %s on port %d in plaintext: %s", listener.Name, listener.Port, missing.message)
			others = append(others, missing)
			continue
		}
		if missing != nil && missing.why != verdict.PrincipalNoFilter {
			// Whoever did that may know more. It is not undone, and not passed over either.
			l.refuses = true
			review.skipAt(missing.why, missing.near, refusing(listener, missing))
		}
		names = append(names, listener.Name)
		l.ports = append(l.ports, listener.Port)
	}
	return names, others
}

// wantsHeader reports whether a listener has the plug-in's engine.
func wantsHeader(process *workload.Process, listener string) bool {
	factory, _ := process.Property(workload.ListenerProperty(listener, engineFactoryProperty))
	return factory.Value == engineFactoryClass
}

// refusing says what becomes of clients of a listener with the plug-in's engine that get no header.
func refusing(listener workload.Listener, missing *hindrance) string {
	return fmt.Sprintf("%s on port %d takes the identity already, and refuses whoever comes without one: %s", listener.Name, listener.Port, missing.message)
}

// visible returns a property whose value has to be seen.
func visible(process *workload.Process, name string) (workload.Setting, *hindrance) {
	setting, set := process.Property(name)
	if !set || !setting.Known {
		return setting, &hindrance{verdict.PrincipalUnknownValue, near(setting, process), fmt.Sprintf(
			"Sluice cannot see %s of container %s", name, process.Name())}
	}
	return setting, nil
}

// wants gathers the properties that have another value than they need.
func (l *listenerPlan) wants(ctx context.Context, review *Review, process *workload.Process, by workload.Protocols, names []string, now phase) *hindrance {
	for _, name := range names {
		by.Set(name, "SSL")
	}
	self := identity.ID{TrustDomain: review.trustDomain(ctx), Namespace: review.Namespace, Account: review.pod().At("spec", "serviceAccountName").Text()}
	own, found := principalOf(self, process)
	if found != nil {
		return found
	}
	users, found := superUsers(process, now, "User:"+own)
	if found != nil {
		return found
	}
	want := [][2]string{{"listener.security.protocol.map", by.String()}}
	if _, set := process.Property("inter.broker.listener.name"); !set && process.Role == catalogue.Broker {
		if _, set := process.Property("security.inter.broker.protocol"); set || !slices.Contains(names, "PLAINTEXT") {
			return &hindrance{verdict.PrincipalUnknownValue, script.At(process.Container), fmt.Sprintf(
				"container %s does not say which of its listeners is for brokers among themselves; set inter.broker.listener.name", process.Name())}
		}
		want = append(want, [2]string{"inter.broker.listener.name", "PLAINTEXT"})
	}
	for _, name := range names {
		want = append(want,
			[2]string{workload.ListenerProperty(name, engineFactoryProperty), engineFactoryClass},
			[2]string{workload.ListenerProperty(name, principalBuilderProperty), principalBuilderClass})
	}
	domains, _ := process.Property(identity.TrustDomainsProperty)
	want = append(want, [2]string{identity.TrustDomainsProperty, trusted(domains.Value, self.TrustDomain)}, [2]string{"sluice.identity.self", self.String()})
	for _, each := range want {
		l.want(process, each[0], each[1], verdict.PrincipalListener, fmt.Sprintf("container %s now takes the mesh's identity", process.Name()))
	}
	l.widening = announceWidening(ctx, review, process, now, users, l.ports)
	l.properties = append(l.properties, users...)
	return nil
}

// want adds a property that has another value so far.
func (l *listenerPlan) want(process *workload.Process, name, value string, reason verdict.Code, message string) {
	if current, set := process.Property(name); set && current.Known && current.Value == value {
		return
	}
	l.properties = append(l.properties, property{
		process: process, name: name, value: value, rewrites: true, // this mutator only runs on request
		message: message, set: reason, flipped: reason, appended: reason, unknown: verdict.PrincipalUnknownValue,
	})
}

// blocked tells what keeps one of the properties from being set. Then none is: a
// listener without its class would not start, and one without its builder would call
// everybody ANONYMOUS.
func (l *listenerPlan) blocked(process *workload.Process) *hindrance {
	if len(l.properties) == 0 {
		return nil
	}
	if why := l.untried(process); why != "" {
		return &hindrance{verdict.PrincipalNoRoute, script.At(process.Container), fmt.Sprintf("the start script of container %s %s", process.Name(), why)}
	}
	replaced := map[*document.Node]bool{}
	for _, p := range l.properties {
		route := process.Route(p.name, p.value)
		if route.Kind == workload.RouteNone {
			return &hindrance{route.Why, instead(route, process), fmt.Sprintf("%s of container %s was left alone: %s", p.name, process.Name(), route.Instead)}
		}
		if source := document.EnvEntry(process.Container, route.Env).Get("valueFrom"); route.Env != "" && source != nil && route.From == nil {
			return &hindrance{verdict.PrincipalUnknownValue, script.At(source), fmt.Sprintf("%s of container %s takes its value from elsewhere", route.Env, process.Name())}
		}
		if route.Replace == nil {
			continue
		}
		if replaced[route.Replace] {
			return &hindrance{verdict.PrincipalNoRoute, script.At(route.Replace), fmt.Sprintf(
				"several properties of container %s stand in one script, which Sluice changes once at most", process.Name())}
		}
		replaced[route.Replace] = true
	}
	return nil
}

// IdentityDistributions are the rows of the catalogue whose processes can be given the
// identity.
func IdentityDistributions() []string {
	return []string{"apache-kafka", "confluent-kafka", "plain-kafka"}
}

// untried says why the image's start script may not take a listener with the protocol SSL
// that has no key store. Apache's and Confluent's look for one when an advertised listener is
// called SSL; Bitnami's as soon as the map says SSL. Others have not been tried.
func (l *listenerPlan) untried(process *workload.Process) string {
	advertised, _ := process.Property("advertised.listeners")
	known := slices.Contains(IdentityDistributions(), process.Distribution.Name)
	if !known || strings.Contains(advertised.Value, "SSL://") {
		return "wants a key store for a listener with the protocol SSL, or has not been tried"
	}
	if isConfluentServer8(process) && slices.ContainsFunc(l.properties, func(p property) bool {
		return p.name == "listener.security.protocol.map" && strings.Contains(p.value, "CONTROLLER:SSL")
	}) {
		return "is that of Confluent Server 8, which wants a key store as soon as listener.security.protocol.map says CONTROLLER:SSL, and ends without one; " +
			"in a new cluster, give the controllers' listener another name"
	}
	return ""
}

// isConfluentServer8 knows the images whose script reads the protocol of the controllers'
// listener, too: server/ of confluentinc/kafka-images since 8.0, which has Kafka 4. One whose
// tag does not tell may be one.
func isConfluentServer8(process *workload.Process) bool {
	image := process.Container.Get("image").Text()
	major, _, _ := strings.Cut(process.Version, ".")
	kafka, err := strconv.Atoi(major)
	return process.Reading != workload.Bypassed && (err != nil || kafka >= 4) &&
		(strings.Contains(image, "cp-server") || strings.Contains(image, "cp-enterprise-kafka"))
}
