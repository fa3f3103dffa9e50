package surroundings

import (
	"bytes"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/sluice-dev/sluice/document"
)

// Kind is a kind of objects that Surroundings can be asked for.
type Kind struct {
	// Group is the API group, empty for the core one. Any version of it will do.
	Group string
	// Name is the kind as objects have it, as in "Service".
	Name string
}

// The kinds that can be asked for.
var (
	DestinationRule = Kind{"networking.istio.io", "DestinationRule"}
	EnvoyFilter     = Kind{"networking.istio.io", "EnvoyFilter"}
	LimitRange      = Kind{"", "LimitRange"}

	PeerAuthentication  = Kind{"security.istio.io", "PeerAuthentication"}
	PodDisruptionBudget = Kind{"policy", "PodDisruptionBudget"}

	Service = Kind{"", "Service"}
)

// Of these only documents tell: no server needs the right to watch them.
var (
	AuthorizationPolicy = Kind{"security.istio.io", "AuthorizationPolicy"}
	Certificate         = Kind{"cert-manager.io", "Certificate"}
	Deployment          = Kind{"apps", "Deployment"}
	Gateway             = Kind{"networking.istio.io", "Gateway"}
	Job                 = Kind{"batch", "Job"}
	KoperatorCluster    = Kind{"kafka.banzaicloud.io", "KafkaCluster"}
	KoperatorUser       = Kind{"kafka.banzaicloud.io", "KafkaUser"}
	PravegaCluster      = Kind{"zookeeper.pravega.io", "ZookeeperCluster"}
	ScaledJob           = Kind{"keda.sh", "ScaledJob"}
	ScaledObject        = Kind{"keda.sh", "ScaledObject"}
	ServiceAccount      = Kind{"", "ServiceAccount"}
	Sidecar             = Kind{"networking.istio.io", "Sidecar"}
	ServiceEntry        = Kind{"networking.istio.io", "ServiceEntry"}
	StatefulSet         = Kind{"apps", "StatefulSet"}
	StrimziBridge       = Kind{"kafka.strimzi.io", "KafkaBridge"}
	StrimziConnect      = Kind{"kafka.strimzi.io", "KafkaConnect"}
	StrimziMirrorMaker  = Kind{"kafka.strimzi.io", "KafkaMirrorMaker2"}
	StrimziKafka        = Kind{"kafka.strimzi.io", "Kafka"}
	StrimziNodePool     = Kind{"kafka.strimzi.io", "KafkaNodePool"}
	StrimziUser         = Kind{"kafka.strimzi.io", "KafkaUser"}
	SupertubesSelector  = Kind{"kafka.banzaicloud.io", "KafkaResourceSelector"}
	VirtualService      = Kind{"networking.istio.io", "VirtualService"}

	written = []Kind{
		AuthorizationPolicy, Certificate, Deployment, Gateway, Job, KoperatorCluster, KoperatorUser, PravegaCluster, ServiceAccount, ServiceEntry, Sidecar, StatefulSet,
		StrimziConnect, StrimziKafka, StrimziMirrorMaker, StrimziNodePool, SupertubesSelector, VirtualService, podRow.kind,
	}
)

// These two are asked for by methods of their own: documents of one namespace are
// merged, and ConfigMaps are read with the places of their texts.
var (
	configMapKind = Kind{"", "ConfigMap"}
	NamespaceKind = Kind{"", "Namespace"}
)

// row says how a Cluster answers for a kind.
type row struct {
	kind Kind
	// resource is the kind's name in paths and rights.
	resource string
	// version is that of a kind which every cluster has. The others are looked for until
	// they are there, in whichever version.
	version string
}

// kinds has a row for each kind that is watched. A new one needs no code, and the
// right to list and watch it.
var kinds = []row{
	{DestinationRule, "destinationrules", ""},
	{EnvoyFilter, "envoyfilters", ""},
	{LimitRange, "limitranges", "v1"},
	{NamespaceKind, "namespaces", "v1"},
	{PeerAuthentication, "peerauthentications", ""},
	{PodDisruptionBudget, "poddisruptionbudgets", "v1"},
	{Service, "services", "v1"},
}

// Watched lists the resources that a Cluster lists and watches in all namespaces, and
// of which it gets single objects.
func Watched() []schema.GroupResource {
	var all []schema.GroupResource
	for _, r := range kinds {
		all = append(all, schema.GroupResource{Group: r.kind.Group, Resource: r.resource})
	}
	return all
}

// configMapRow is that of ConfigMaps, which are too many and too large to be watched:
// one is read when it is asked for.
var configMapRow = row{configMapKind, "configmaps", "v1"}

// served is the resource of a kind that every cluster has.
func (r row) served() schema.GroupVersionResource {
	return schema.GroupVersionResource{Group: r.kind.Group, Version: r.version, Resource: r.resource}
}

// known reports whether documents are asked for the kind.
func known(kind Kind) bool {
	return slices.Contains(written, kind) || slices.ContainsFunc(kinds, func(r row) bool { return r.kind == kind })
}

// KindOf returns the kind of an object by the words that it says of itself.
func KindOf(object *document.Node) Kind {
	return kindOf(object.Get("apiVersion").Text(), object.Get("kind").Text())
}

// kindOf returns the kind that an object of that apiVersion and kind has.
func kindOf(apiVersion, kind string) Kind {
	group, _, versioned := strings.Cut(apiVersion, "/")
	if !versioned {
		group = ""
	}
	return Kind{group, kind}
}

// hints tell by the text which documents of a kind anybody will ask for, where that is few
// of many: workloads that say who somebody is, and brokers that not everybody can speak to.
var hints = map[string]func(text []byte) bool{
	Deployment.Name:    func(text []byte) bool { return namesRack(text) || runsStrimziOperator(text) },
	Job.Name:           namesIdentity,
	KoperatorUser.Name: func(text []byte) bool { return bytes.Contains(text, []byte(KoperatorUser.Group)) },
	StatefulSet.Name: func(text []byte) bool {
		return namesIdentity(text) || hasOneRole(text) || runsNewKafka(text) || namesRack(text) || mayUseIdentity(text)
	},
	podRow.kind.Name: func(text []byte) bool {
		return bytes.Contains(text, []byte("sluice.dev/identity-")) || runsStrimziOperator(text)
	},
}

// StrimziOperatorScript is the program that Strimzi's Cluster Operator container runs.
const StrimziOperatorScript = "cluster_operator_run.sh"

func runsStrimziOperator(text []byte) bool {
	return bytes.Contains(text, []byte(StrimziOperatorScript))
}

func namesIdentity(text []byte) bool { return bytes.Contains(text, []byte("spiffe://")) }

// mayUseIdentity finds Kafka nodes with their own service account. Their namespace or the settings
// can request mesh identity without a trace in the manifest.
func mayUseIdentity(text []byte) bool {
	return bytes.Contains(text, []byte("serviceAccountName")) && (bytes.Contains(text, []byte("kafka")) || bytes.Contains(text, []byte("KAFKA_")))
}

// rackNames are how brokers get a rack, or ask Sluice for one.
var rackNames = [][]byte{[]byte("sluice.dev/rack"), []byte("BROKER_RACK"), []byte("broker.rack")}

func namesRack(text []byte) bool {
	return slices.ContainsFunc(rackNames, func(name []byte) bool { return bytes.Contains(text, name) })
}

// runsNewKafka finds an image of Kafka 4, or of Confluent's 8, before which old clients end.
func runsNewKafka(text []byte) bool {
	for _, image := range []string{"kafka:", "cp-server:"} {
		for rest := text; ; {
			_, tag, found := bytes.Cut(rest, []byte(image))
			if !found {
				break
			}
			rest = tag
			if tag = bytes.TrimPrefix(tag, []byte("v")); bytes.HasPrefix(tag, []byte("4.")) || bytes.HasPrefix(tag, []byte("8.")) {
				return true
			}
		}
	}
	return false
}

// roleWindow is how far behind the name of the property its value begins, in bytes, with a
// line and an indentation between them.
const roleWindow = 256

// hasOneRole finds the setting of a node of Kafka that is either a broker or a controller.
func hasOneRole(text []byte) bool {
	for _, name := range []string{"PROCESS_ROLES", "process.roles"} {
		for rest := text; ; {
			_, behind, found := bytes.Cut(rest, []byte(name))
			if !found {
				break
			}
			rest = behind
			if window := behind[:min(len(behind), roleWindow)]; standsAlone(window, "broker") || standsAlone(window, "controller") {
				return true
			}
		}
	}
	return false
}

// standsAlone reports whether a word is all there is of some value in text.
func standsAlone(text []byte, word string) bool {
	for rest := text; ; {
		before, behind, found := bytes.Cut(rest, []byte(word))
		if !found {
			return false
		}
		rest = behind
		end := bytes.TrimLeft(behind, "\"' \t\r\f")
		if len(before) > 0 && strings.IndexByte(":=\"' \t\n\r\f", before[len(before)-1]) >= 0 && (len(end) == 0 || strings.IndexByte("\n}#", end[0]) >= 0) {
			return true
		}
	}
}

// Relevant reports whether the text of a document can hold an object that somebody will
// ask Files for. It lets most of a large run be read once instead of twice.
func Relevant(text []byte) bool {
	whole := text
	var asked []string // a long list names the same kinds again and again
	for {
		at := bytes.Index(text, []byte("kind"))
		if at < 0 {
			return false
		}
		text = bytes.TrimLeft(text[at+len("kind"):], "\"': \t\r\n")
		if len(text) > 0 && (text[0] == '&' || text[0] == '!' || text[0] == '*') {
			return true // YAML's anchors, tags and aliases may say anything
		}
		word := text[:len(text)-len(bytes.TrimLeftFunc(text, isAlphanumeric))]
		name := string(bytes.TrimSuffix(word, []byte("List")))
		if needed, few := hints[name]; few {
			if slices.Contains(asked, name) {
				continue
			}
			if needed(whole) {
				return true
			}
			asked = append(asked, name)
			continue
		}
		if name == configMapKind.Name || slices.ContainsFunc(written, func(kind Kind) bool { return kind.Name == name }) ||
			slices.ContainsFunc(kinds, func(r row) bool { return r.kind.Name == name }) {
			return true
		}
	}
}

func isAlphanumeric(r rune) bool {
	return 'a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' || '0' <= r && r <= '9'
}
