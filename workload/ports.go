package workload

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// TargetPort returns the pod port that a Service port routes to, or 0 if no container declares the
// named port.
func TargetPort(pod, port *document.Node) int {
	target := port.Get("targetPort")
	if number, ok := target.Int(); ok {
		return int(number)
	}
	if target.Text() != "" {
		return NamedPort(pod, target.Text(), cmp.Or(port.Get("protocol").Text(), "TCP"))
	}
	number, _ := port.Get("port").Int()
	return int(number)
}

// NamedPort returns the port with that name and protocol in a pod's containers and native sidecars,
// or 0.
func NamedPort(pod *document.Node, name, protocol string) int {
	for i, list := range []string{"containers", "initContainers"} {
		for _, container := range pod.At("spec", list).Items() {
			if i > 0 && container.Get("restartPolicy").Text() != "Always" {
				continue
			}
			for _, declared := range container.Get("ports").Items() {
				if declared.Get("name").Text() == name && cmp.Or(declared.Get("protocol").Text(), "TCP") == protocol {
					number, _ := declared.Get("containerPort").Int()
					return int(number)
				}
			}
		}
	}
	return 0
}

// ContainerPort resolves a port number or name against a container. It returns 0 for a name that
// the container does not declare.
func ContainerPort(container, port *document.Node) int {
	if number, ok := port.Int(); ok {
		return int(number)
	}
	for _, declared := range container.Get("ports").Items() {
		if name := declared.Get("name").Text(); name != "" && name == port.Text() {
			number, _ := declared.Get("containerPort").Int()
			return int(number)
		}
	}
	return 0
}

// podIndexLabel holds the ordinal of a StatefulSet's pod.
const podIndexLabel = "apps.kubernetes.io/pod-index"

// ServesOne reports whether a Service selects a single pod of a StatefulSet, using a label that the
// controller adds. labels are those of the template or of any pod in the set.
func ServesOne(service surroundings.Object, set verdict.Object, labels *document.Node) bool {
	name := set.Name
	if pod := labels.Get(PodNameLabel).Text(); pod != "" {
		name = pod[:max(0, strings.LastIndexByte(pod, '-'))]
	} else if set.Kind != "StatefulSet" {
		return false
	}
	one := false
	for _, label := range service.Root.At("spec", "selector").Entries() {
		switch {
		case label.Key == PodNameLabel && IsPodOf(label.Text(), name), label.Key == podIndexLabel:
			one = true
		case labels.Get(label.Key).Text() != label.Text():
			return false
		}
	}
	return one
}

// IsPodOf reports whether a hostname has the form of a pod name of the StatefulSet.
func IsPodOf(host, set string) bool {
	name, _, _ := strings.Cut(host, ".")
	number, ok := strings.CutPrefix(name, set+"-")
	_, err := strconv.ParseUint(number, 10, 32)
	return ok && err == nil
}
