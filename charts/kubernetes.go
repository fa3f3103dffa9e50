package charts

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/util/version"
)

// Optional maps the kinds that the chart can omit to the Kubernetes 1.x minor version that
// introduced them.
var Optional = map[Kind]uint{
	{"admissionregistration.k8s.io/v1", "MutatingAdmissionPolicy"}: 36,
}

// LackedBy returns the Optional kinds that a Kubernetes version, such as 1.35, lacks. An empty
// version means the one that the chart targets. It fails for an unsupported version.
func LackedBy(kubernetes string) (lacked []Kind, err error) {
	if kubernetes == "" {
		return nil, nil
	}
	var about struct{ KubeVersion string }
	if err := read(Sluice(), "Chart.yaml", &about); err != nil {
		return nil, err
	}
	least := strings.TrimSuffix(strings.TrimPrefix(about.KubeVersion, ">="), ".0-0")
	requested, err := version.ParseGeneric(kubernetes)
	if err != nil {
		return nil, fmt.Errorf("invalid Kubernetes version %q; expected a version such as 1.36", kubernetes)
	}
	if !requested.AtLeast(version.MustParseGeneric(least)) {
		return nil, fmt.Errorf("Sluice requires Kubernetes %s or later, not %s", least, kubernetes)
	}
	for kind, since := range Optional {
		if !requested.AtLeast(version.MajorMinor(1, since)) {
			lacked = append(lacked, kind)
		}
	}
	return lacked, nil
}
