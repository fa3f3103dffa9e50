package workload

import (
	"cmp"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/script"
)

// Replica is one pod of a workload.
type Replica struct {
	// Name is empty if it is generated. Hostname and Subdomain give the pod a DNS record if both are set.
	Name, Hostname, Subdomain string
	// Labels include those that the controller adds.
	Labels *document.Node
	// IP and NodeIP are invalid, and Unready is false, unless the pod is running.
	IP, NodeIP netip.Addr
	Unready    bool
}

// The hosts that stand for addresses which a pod only gets when it runs.
const (
	PodIPHost   = "pod-ip.invalid"
	NodeIPHost  = "node-ip.invalid"
	PodNameHost = "pod-name.invalid"
)

// maxReplicas bounds the pods that are modeled for one workload.
const maxReplicas = 1000

// Replicas returns the pods that an object creates. A workload with generated pod names gets at most
// two, which shows everything that more would.
func Replicas(root *document.Node) (all []Replica) {
	pod := podOf(root)
	count, set := root.At("spec", "replicas").Int()
	if !set {
		count = 1
	}
	switch root.Get("kind").Text() {
	case "Pod":
		return []Replica{ReplicaOf(root)}
	case "StatefulSet":
		first, _ := root.At("spec", "ordinals", "start").Int()
		for i := range min(count, maxReplicas) {
			ordinal := strconv.FormatInt(first+i, 10)
			name := Identify(root).Name + "-" + ordinal
			labels := append(slices.Clone(pod.At("metadata", "labels").Entries()),
				document.NewString(name).WithKey(PodNameLabel), document.NewString(ordinal).WithKey(podIndexLabel))
			all = append(all, Replica{Name: name, Hostname: name, Subdomain: root.At("spec", "serviceName").Text(), Labels: document.View(labels...)})
		}
		return all
	default:
		one := ReplicaOf(pod)
		one.Name = ""
		return slices.Repeat([]Replica{one}, int(max(0, min(count, 2))))
	}
}

// ReplicaOf describes a pod.
func ReplicaOf(pod *document.Node) Replica {
	r := Replica{
		Name: pod.At("metadata", "name").Text(), Labels: pod.At("metadata", "labels"),
		Hostname: pod.At("spec", "hostname").Text(), Subdomain: pod.At("spec", "subdomain").Text(),
	}
	r.IP, _ = netip.ParseAddr(pod.At("status", "podIP").Text())
	r.NodeIP, _ = netip.ParseAddr(pod.At("status", "hostIP").Text())
	r.Unready = pod.At("status", "phase").Text() == "Pending" || slices.ContainsFunc(pod.At("status", "conditions").Items(), func(condition *document.Node) bool {
		return condition.Get("type").Text() == "Ready" && condition.Get("status").Text() != "True"
	})
	return r
}

// FQDN returns the name that the pod's own hostname resolves to, without the cluster domain.
func (r *Replica) FQDN(namespace string) string {
	hostname := cmp.Or(r.Hostname, r.Name, PodNameHost)
	switch {
	case r.Subdomain == "":
		return hostname
	case namespace == "":
		return hostname + "." + r.Subdomain
	default:
		return hostname + "." + r.Subdomain + "." + namespace + ".svc"
	}
}

// Apply returns a copy of the object in which the downward API and the hostname have this pod's
// values, so that the config which depends on them can be read.
func (r *Replica) Apply(root *document.Node, namespace string) *document.Node {
	root = root.Copy()
	pod := podOf(root)
	hostname := cmp.Or(r.Hostname, r.Name, PodNameHost)
	values := map[string]string{
		"metadata.name": cmp.Or(r.Name, PodNameHost), "metadata.namespace": namespace, "status.podIP": PodIPHost, "status.hostIP": NodeIPHost,
	}
	if pod.At("spec", "hostNetwork").IsTrue() {
		hostname, values["status.podIP"] = HiddenPart, NodeIPHost
	}
	for _, label := range r.Labels.Entries() {
		values["metadata.labels['"+label.Key+"']"] = label.Value
	}
	for _, annotation := range pod.At("metadata", "annotations").Entries() {
		values["metadata.annotations['"+annotation.Key+"']"] = annotation.Value
	}
	variables := [][2]string{{script.ShortHostname, hostname}, {script.FullHostname, r.FQDN(namespace)}, {script.HostAddress, values["status.podIP"]}}
	if pod.At("spec", "setHostnameAsFQDN").IsTrue() {
		hostname = r.FQDN(namespace)
	}
	hostname = cmp.Or(pod.At("spec", "hostnameOverride").Text(), hostname)
	editor := document.NewEditor(root)
	for _, container := range slices.Concat(pod.At("spec", "initContainers").Items(), pod.At("spec", "containers").Items()) {
		for _, entry := range container.Get("env").Items() {
			field := strings.ReplaceAll(entry.At("valueFrom", "fieldRef", "fieldPath").Text(), `"`, "'")
			if value := values[field]; value != "" {
				editor.Remove(entry.Get("valueFrom"))
				editor.Set(entry, "value", document.NewString(value))
			}
		}
		// These come last, because the kubelet does not expand $(HOSTNAME) in other variables.
		for _, variable := range append(variables, [2]string{"HOSTNAME", hostname}) {
			if container.Kind == document.Mapping && document.EnvEntry(container, variable[0]) == nil {
				editor.SetEnv(container, variable[0], variable[1])
			}
		}
	}
	return root
}
