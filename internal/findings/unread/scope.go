package unread

import (
	"regexp"
	"slices"
	"strings"
	"sync"
)

// Scope describes the answers that an item could change. The zero Scope changes none.
type Scope struct {
	// Policies is true if it may hold objects that decide whether a connection succeeds. They apply to
	// Namespaces, where "" stands for any.
	Policies   bool
	Namespaces []string
	// Workloads is true if it may hold Kafka clients or servers.
	Workloads bool
	// Access is true if it may hold ACLs.
	Access bool
	// Files lists manifests that were read, and that it may change.
	Files []string
	// Undecided is true for a question about the objects that were read.
	Undecided bool
}

// Anything is the scope of input whose content is not known at all.
func Anything(namespace string) Scope {
	return Scope{Policies: true, Workloads: true, Access: true, Namespaces: []string{namespace}}
}

func (s *Scope) join(other Scope) Scope {
	union := func(a, b []string) []string { return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b)))) }
	return Scope{
		s.Policies || other.Policies, union(s.Namespaces, other.Namespaces), s.Workloads || other.Workloads, s.Access || other.Access,
		union(s.Files, other.Files), s.Undecided || other.Undecided,
	}
}

// Matters reports whether the item could change any answer.
func (s *Scope) Matters() bool { return s.Policies || s.Workloads || s.Access || s.Undecided }

// MayHideClients reports whether a policy that lists a server's clients could be incomplete.
func (s *Scope) MayHideClients() bool { return s.Workloads }

// HasPoliciesFor reports whether the item may hold policies for any of the namespaces.
func (s *Scope) HasPoliciesFor(namespaces ...string) bool {
	return s.Policies && slices.ContainsFunc(namespaces, func(namespace string) bool {
		return namespace == "" || slices.Contains(s.Namespaces, "") || slices.Contains(s.Namespaces, namespace)
	})
}

func pattern(text string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(text) })
}

var (
	policyText = pattern(`(?m)\bkind"?: *["']?(\w*NetworkPolicy|AuthorizationPolicy|PeerAuthentication|DestinationRule|Sidecar|ServiceEntry|EnvoyFilter|WasmPlugin|IstioOperator)\b|` +
		`istio-injection|istio\.io/(rev|dataplane-mode|use-waypoint)|outboundTrafficPolicy|discoverySelectors|enableAutoMtls|enableNamespacesByDefault: true`)
	workloadText  = pattern(`(?i)kafka|zookeeper|redpanda|bootstrap.?servers|brokers|:[12]?909[2-4]\b`)
	accessText    = pattern(`(?i)KafkaUser|kafka-acls|kafka\.sluice\.dev|authorizer|super.users|\bacls\b`)
	namespaceText = pattern(`(?m)^[ \t-]*(?:metadata: *\{.*)?"?namespace"?: *["']?([^\s"',}]*)`)
	// products are charts and projects whose manifests only have policies for their own pods, and no Kafka
	// client unless their values name one.
	products = pattern(`(^|[/_.-])(alloy|argo-?cd|argo-(rollouts|workflows|events)|aws-[a-z-]+|cassandra|cert-manager|clickhouse|cloudnative-pg|cluster-autoscaler|` +
		`coredns|csi|dashboards?|descheduler|dex|eck|elasticsearch|external-(dns|secrets)|fluent-?(bit|d)|gateway-api|grafana|harbor|influxdb2?|jaeger|jenkins|karpenter|keda|` +
		`keycloakx?|kiali|kibana|kong|loki|longhorn|mariadb|memcached|metallb|metrics-server|mimir|minio|mongodb|mysql|nats|nginx|oauth2-proxy|opensearch|opentelemetry|` +
		`postgres(ql)?|prometheus|promtail|rabbitmq|redis|reflector|reloader|rook-ceph|sealed-secrets|strimzi|tempo|thanos|traefik|valkey|vault|velero|victoria-metrics|zipkin)([/_.?@-]|$)`)
	istioCharts = pattern(`(^|/)(base|istiod|cni|ztunnel|gateway)$`)
)

// Concerns reports whether a text may bear on Kafka or on a connection to it.
func Concerns(text []byte) bool { return workloadText().Match(text) || policyText().Match(text) }

// OfText returns the scope of manifests or templates that could not be interpreted, from what they mention.
// namespace is where they are deployed, or "".
func OfText(text []byte, namespace string) Scope {
	s := Scope{Policies: policyText().Match(text), Workloads: workloadText().Match(text), Access: accessText().Match(text)}
	if !s.Policies {
		return s
	}
	stated := namespaceText().FindAllSubmatch(text, -1)
	for _, found := range stated {
		if name := string(found[1]); !strings.ContainsAny(name, "{$%") {
			s.Namespaces = append(s.Namespaces, name)
		} else if !strings.Contains(string(text), "namespace: {{ .Release.Namespace") {
			s.Namespaces = append(s.Namespaces, "")
		}
	}
	// Without a known namespace, only a document that states one is placed.
	if namespace != "" || len(s.Namespaces) < strings.Count(string(text), "apiVersion") {
		s.Namespaces = append(s.Namespaces, namespace)
	}
	return s
}

// OfRemote returns the scope of a chart or base that is not in the input, from its name and its values.
func OfRemote(name string, values []byte, namespace string) Scope {
	s := OfText(values, namespace)
	switch name = strings.ToLower(name); {
	case strings.Contains(name, "polic"):
	case strings.Contains(name, "istio") && istioCharts().MatchString(name), products().MatchString(name):
		return s
	case workloadText().MatchString(name):
		s.Workloads = true
		return s
	}
	return s.join(Anything(namespace))
}
