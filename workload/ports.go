package workload

import (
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
		for _, container := range pod.At("spec", "containers").Items() {
			if number := ContainerPort(container, target); number != 0 {
				return number
			}
		}
		return 0
	}
	number, _ := port.Get("port").Int()
	return int(number)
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

// ServesOne reports whether a Service selects a single pod of a StatefulSet, using a label that the
// controller adds. labels are those of the template or of any pod in the set.
func ServesOne(service surroundings.Object, set verdict.Object, labels *document.Node) bool {
	const indexLabel = "apps.kubernetes.io/pod-index"
	name := set.Name
	if pod := labels.Get(PodNameLabel).Text(); pod != "" {
		name = pod[:max(0, strings.LastIndexByte(pod, '-'))]
	} else if set.Kind != "StatefulSet" {
		return false
	}
	one := false
	for _, label := range service.Root.At("spec", "selector").Entries() {
		switch {
		case label.Key == PodNameLabel && IsPodOf(label.Text(), name), label.Key == indexLabel:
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
