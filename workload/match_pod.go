package workload

import (
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/mesh"
)

// This file builds CEL expressions for admission policies, over a pod named object. Parameters such
// as annotations and labels are themselves CEL expressions that yield maps.

// maxItems limits the lists that policies iterate over. The API server's cost tracking is
// superlinear in the list length, and takes 20 seconds for 80,000 arguments.
const maxItems = 1000

// CandidateExpression returns a CEL expression that is true for pods to which the other expressions
// may apply. Unlike MatchExpression, it does not match a pod merely for being too large to inspect.
func CandidateExpression() string {
	return fmt.Sprintf("%s || object.spec.containers.exists(container, has(container.image) && (%s) || %s != '')",
		declaresExpression("object"), catalogue.ContainsAny("container.image", catalogue.BuiltIn().Images()), catalogue.StartedExpression())
}

// SizedExpression returns a CEL expression that is true for pods small enough for the other
// expressions to evaluate.
func SizedExpression() string {
	return fmt.Sprintf("[object.spec.containers + object.spec.?initContainers.orValue([])].all(all, all.size() <= %d && all.all(container, "+
		"(%s).size() <= %d && container.?env.orValue([]).size() <= %[3]d))", maxMatchedContainers, catalogue.CommandWords, maxItems)
}

// InjectedExpression returns a CEL expression that is true for a pod that will get a sidecar, based
// on its own and its namespace's metadata. It mirrors InMesh.
func InjectedExpression(annotations, labels, namespaceLabels string) string {
	return fmt.Sprintf("!object.spec.?hostNetwork.orValue(false) && !(namespaceObject.metadata.name in %[1]s) && "+
		"%[3]s[?'%[5]s'].or(%[2]s[?'%[5]s']).orValue('') != 'false' && "+
		"('%[6]s' in %[4]s ? %[4]s['%[6]s'] == 'enabled' : '%[7]s' in %[4]s || %[3]s[?'%[5]s'].orValue('') == 'true' || '%[7]s' in %[3]s)",
		catalogue.Listed(mesh.IgnoredNamespaces), annotations, labels, namespaceLabels, mesh.InjectLabel, mesh.InjectionLabel, mesh.RevisionLabel)
}

// ProxiedExpression returns a CEL expression that is true for a pod that already has a sidecar.
func ProxiedExpression() string {
	return fmt.Sprintf("(object.spec.containers + object.spec.?initContainers.orValue([])).exists(container, container.name == '%s' && container.?image.orValue('') != '%s')",
		mesh.SidecarName, mesh.AutoImage)
}

// DeclaredExpression returns a CEL expression for the role that a pod declares for an otherwise
// unrecognized container. It yields "client" for a pod with only a wait-for annotation, and ""
// otherwise.
func DeclaredExpression(annotations string) string {
	images := catalogue.BuiltIn().Images()
	return fmt.Sprintf("'%[2]s' in %[1]s ? (%[1]s['%[2]s'] in %[5]s && object.spec.containers.exists(container, "+
		"container.name == %[1]s[?'%[3]s'].or(object.spec.containers.size() == 1 ? optional.of(container.name) : %[1]s[?'%[4]s']).orValue('') && "+
		"%[6]s && !has(container.args) && !(%[7]s)) ? %[1]s['%[2]s'] : '') : '%[8]s' in %[1]s ? '%[9]s' : ''",
		annotations, RoleAnnotation, ContainerAnnotation, defaultContainerAnnotation, catalogue.Listed(strings.Split(roleNames()+", "+catalogue.Combined, ", ")),
		"has(container.image) && !has(container.command)", catalogue.ContainsAny("container.image", images), WaitForAnnotation, catalogue.Client)
}

// LinksExpression returns a CEL expression that is true for a pod that may use a service link
// variable: it refers to one directly, or mounts a ConfigMap, which a policy cannot read. LinkInUse
// is the exact check.
func LinksExpression() string {
	texts := []string{"container.?env.orValue([]).map(variable, variable.?value.orValue(''))", catalogue.CommandWords}
	for _, handler := range []string{"livenessProbe", "readinessProbe", "startupProbe", "lifecycle.postStart", "lifecycle.preStop"} {
		texts = append(texts, "container.?"+handler+".exec.command.orValue([])")
	}
	link := strings.ReplaceAll(linkName.String(), `\`, `\\`)
	return fmt.Sprintf("object.spec.?volumes.orValue([]).exists(volume, has(volume.configMap) || "+
		"volume.?projected.sources.orValue([]).exists(source, source.?configMap.name.orValue('%[1]s') != '%[1]s')) || "+
		"(object.spec.containers + object.spec.?initContainers.orValue([])).exists(container, (%[2]s).exists(text, "+
		"(text.contains('_SERVICE_') || text.contains('_PORT_')) && text.replace('KUBERNETES_', '').matches('%[3]s')))",
		rootCertificate, strings.Join(texts, " + "), link)
}

// HarmedExpression returns a CEL expression that is true for a pod with a Kafka client that a
// service link variable breaks or misconfigures. rows is a CEL list with the RowExpression of each
// container. It mirrors LinksHarm, except for version-dependent entries.
func HarmedExpression(rows string) string {
	var harmed []string
	for _, d := range catalogue.BuiltIn().Distributions() {
		if d.Declares() && d.ServiceLinks != catalogue.LinksIgnored && d.LinksUntil == "" && d.Product != catalogue.KafkaProduct && d.Product != catalogue.ZooKeeperProduct {
			harmed = append(harmed, fmt.Sprintf("'%s': '%s'", d.Name, d.LinkVariable))
		}
	}
	return fmt.Sprintf("object.spec.containers.exists(at, container, [{%s}[?%s[at]].orValue('')].exists(link, "+
		"link != '' && !has(container.envFrom) && !container.?env.orValue([]).exists(variable, variable.name == link)))", strings.Join(harmed, ", "), rows)
}

// rootCertificate is the ConfigMap that every pod mounts along with its service account token.
const rootCertificate = "kube-root-ca.crt"

// PresumedExpression returns a CEL expression that is true for a pod with a container that only its
// image name suggests is a server. rows and started are CEL lists with the RowExpression and
// StartedExpression of each container.
func PresumedExpression(rows, started string) string {
	return fmt.Sprintf("object.spec.containers.exists(at, container, %s[at] + %s[at] == '' && container.?image.orValue('').matches('kafka|zookeeper') && "+
		"(container.?ports.orValue([]).exists(port, port.containerPort in [9092, 2181, 2888]) || container.?env.orValue([]).exists(variable, variable.name.endsWith('LISTENERS'))))",
		rows, started)
}

// ComparedExpression returns a CEL expression that is true for a pod whose operator reconciles the
// field at the given path. It mirrors ComparedBy.
func ComparedExpression(labels string, field ...string) string {
	var operators []string
	for _, d := range catalogue.BuiltIn().Distributions() {
		if d.Owner != nil && d.Owner.ComparesField(field) {
			operators = append(operators, d.Owner.Labels...)
		}
	}
	slices.Sort(operators)
	return fmt.Sprintf("%s.exists(label, label in %s)", labels, catalogue.Listed(slices.Compact(operators)))
}
