package incluster

import (
	"bytes"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/sluice-dev/sluice/charts"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/model/clientconfig"
	"github.com/sluice-dev/sluice/mesh"
)

// The names in values.yaml and workloads.yaml.
const (
	// Namespace holds the broker, the clients and their Roles. It also names the demo's installation.
	Namespace = "sluice-demo"
	// SystemNamespace holds that installation, because a webhook never patches its own namespace.
	SystemNamespace = "sluice-demo-system"

	mutatingName = "aa-sluice-demo"
	bootstrap    = "kafka.sluice-demo:19092"
	brokerPod    = "kafka-0"
)

// ports are unusual, so that no EnvoyFilter of another installation is likely to apply to them.
var ports = []int{19092, 19093}

// ownLabel marks every object that the demo creates. It changes and deletes no others.
const ownLabel = "sluice.dev/demo"

var (
	//go:embed values.yaml
	valuesFile []byte
	//go:embed workloads.yaml
	workloadsFile []byte
)

type object = unstructured.Unstructured

func isOwn(o *object) bool { return o.GetLabels()[ownLabel] == "true" }

// decode returns the objects of a YAML stream with the demo's label. namespace is set on those that
// have none, unless it is empty.
func decode(text []byte, namespace string) (objects []*object, err error) {
	for decoder := yaml.NewYAMLToJSONDecoder(bytes.NewReader(text)); ; {
		o := &object{}
		if err := decoder.Decode(o); errors.Is(err, io.EOF) {
			return objects, nil
		} else if err != nil {
			return nil, err
		}
		if len(o.Object) == 0 {
			continue
		}
		if o.GetNamespace() == "" {
			o.SetNamespace(namespace)
		}
		labels := map[string]string{ownLabel: "true"}
		maps.Copy(labels, o.GetLabels())
		o.SetLabels(labels)
		objects = append(objects, o)
	}
}

// installation returns both namespaces, and a webhook and controller that serve only the demo.
func installation(release charts.Release, given map[string]any, in *istio) ([]*object, error) {
	var fixed map[string]any
	if err := yaml.Unmarshal(valuesFile, &fixed); err != nil {
		return nil, err
	}
	values := []map[string]any{given, fixed, {"settings": map[string]any{
		"identity": map[string]any{"trustDomain": in.trustDomain, "assumeProxy": in.version == ""},
	}}}
	injection := mesh.InjectionLabel + ": enabled"
	if !in.isDefault {
		injection = fmt.Sprintf("%s: %q", mesh.RevisionLabel, in.revision)
		values = append(values, map[string]any{"rbacSync": map[string]any{"podLabels": map[string]any{mesh.RevisionLabel: in.revision}}})
	}
	system, err := charts.Namespace(release, values...)
	if err != nil {
		return nil, err
	}
	chart, err := charts.Render(release, values...)
	if err != nil {
		return nil, err
	}
	// Without Istio's CNI plugin, the init container of a sidecar is privileged.
	own := fmt.Appendf(nil, "apiVersion: v1\nkind: Namespace\nmetadata: {name: %s, labels: {%s, pod-security.kubernetes.io/enforce: privileged}}\n", Namespace, injection)
	objects, err := decode(slices.Concat(own, system, chart), "")
	if err != nil {
		return nil, err
	}
	return confine(objects)
}

// confine removes the controller's effects outside the demo. It reads the RoleBindings of all
// namespaces, and would write Events saying that those for other Kafka clusters grant nothing.
func confine(objects []*object) ([]*object, error) {
	objects = slices.DeleteFunc(objects, func(o *object) bool { return o.GetLabels()["rbac.authorization.k8s.io/aggregate-to-admin"] != "" })
	for _, o := range objects {
		if o.GetKind() != "ClusterRole" || o.GetName() != Namespace+clientconfig.ControllerSuffix {
			continue
		}
		var role rbacv1.ClusterRole
		err := runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, &role)
		if err == nil {
			role.Rules = slices.DeleteFunc(role.Rules, func(rule rbacv1.PolicyRule) bool { return slices.Contains(rule.Resources, "events") })
			o.Object, err = runtime.DefaultUnstructuredConverter.ToUnstructured(&role)
		}
		if err != nil {
			return nil, err
		}
	}
	return objects, nil
}

// workloads returns the broker and the clients, after the EnvoyFilters for the given ports.
func workloads(in *istio, unfiltered []int) ([]*object, error) {
	var text []byte
	for _, port := range unfiltered {
		for _, filter := range []func(int, string) (string, error){identity.Filter, identity.HBONEFilter} {
			written, err := filter(port, Namespace)
			if err != nil {
				return nil, err
			}
			text = append(text, written+"---\n"...)
		}
	}
	placeholders := strings.NewReplacer("TRUST_DOMAIN", in.trustDomain, "WAIVER_EXPIRES", time.Now().AddDate(0, 1, 0).Format(time.DateOnly))
	return decode(append(text, placeholders.Replace(string(workloadsFile))...), Namespace)
}

// access returns a Role with the given rules, in YAML, and its binding to the account of the same name.
func access(account, rules string) (role, binding *object, err error) {
	objects, err := decode(fmt.Appendf(nil, `apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: %[1]s}
rules:
%[2]s
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: %[1]s}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: %[1]s}
subjects: [{kind: ServiceAccount, name: %[1]s, namespace: %[3]s}]
`, account, rules, Namespace), Namespace)
	if err != nil {
		return nil, nil, err
	}
	return objects[0], objects[1], nil
}
