package istio

import (
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"istio.io/api/annotation"
	meshapi "istio.io/api/mesh/v1alpha1"
	networkingapi "istio.io/api/networking/v1alpha3"
	securityapi "istio.io/api/security/v1beta1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"

	"github.com/sluice-dev/sluice/internal/files/fieldtable"
	"github.com/sluice-dev/sluice/internal/network/fields"
	"github.com/sluice-dev/sluice/surroundings"
)

// apiType returns the fields of an API type by their names in YAML. As in the field table, a list
// stands for its items, and a map has the single field "*".
type apiType func() map[string]apiType

func noFields() map[string]apiType { return nil }

func mapOf(value apiType) apiType {
	return func() map[string]apiType { return map[string]apiType{"*": value} }
}

func messageType(message protoreflect.MessageDescriptor) apiType {
	if message == nil {
		return noFields
	}
	return func() map[string]apiType {
		all := map[string]apiType{}
		for i := range message.Fields().Len() {
			if field := message.Fields().Get(i); field.IsMap() {
				all[field.JSONName()] = mapOf(messageType(field.MapValue().Message()))
			} else {
				all[field.JSONName()] = messageType(field.Message())
			}
		}
		return all
	}
}

func istioType(message proto.Message) apiType {
	return messageType(message.ProtoReflect().Descriptor())
}

func goType(of reflect.Type) apiType {
	switch of.Kind() {
	case reflect.Pointer, reflect.Slice:
		return goType(of.Elem())
	case reflect.Map:
		return mapOf(goType(of.Elem()))
	case reflect.Struct:
		return func() map[string]apiType {
			all := map[string]apiType{}
			for field := range of.Fields() {
				if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); name != "" {
					all[name] = goType(field.Type)
				} else if field.Anonymous {
					maps.Copy(all, goType(field.Type)())
				}
			}
			return all
		}
	default:
		return noFields
	}
}

// apiPaths returns the paths of a type's fields, and of those below the paths that the table nests.
func apiPaths(of apiType, prefix string, table fieldtable.Table) (paths []string) {
	for name, field := range of() {
		paths = append(paths, prefix+name)
		if table[prefix+name] == fieldtable.Nested {
			paths = append(paths, apiPaths(field, prefix+name+".", table)...)
		}
	}
	slices.Sort(paths)
	return paths
}

func TestFieldTableMatchesAPITypes(t *testing.T) {
	for kind, spec := range map[surroundings.Kind]apiType{
		surroundings.AuthorizationPolicy: istioType(&securityapi.AuthorizationPolicy{}),
		surroundings.PeerAuthentication:  istioType(&securityapi.PeerAuthentication{}),
		surroundings.DestinationRule:     istioType(&networkingapi.DestinationRule{}),
		surroundings.Sidecar:             istioType(&networkingapi.Sidecar{}),
		surroundings.ServiceEntry:        istioType(&networkingapi.ServiceEntry{}),
		surroundings.VirtualService:      istioType(&networkingapi.VirtualService{}),
		surroundings.MeshConfig:          istioType(&meshapi.MeshConfig{}),
		fields.Pod:                       goType(reflect.TypeFor[corev1.PodSpec]()),
		surroundings.Service:             goType(reflect.TypeFor[corev1.ServiceSpec]()),
		surroundings.NetworkPolicy:       goType(reflect.TypeFor[networkingv1.NetworkPolicySpec]()),
	} {
		t.Run(kind.Name, func(t *testing.T) {
			table := fields.Paths(kind)
			paths := apiPaths(spec, "", table)
			for _, path := range paths {
				if table[path] == fieldtable.Unlisted {
					t.Errorf("%s is not classified; add it to internal/network/fields/table.go", path)
				}
			}
			for _, entry := range slices.Sorted(maps.Keys(table)) {
				if path, _, _ := strings.Cut(entry, "="); !slices.Contains(paths, path) {
					t.Errorf("%s is in the table, but not in the API", path)
				}
			}
		})
	}
}

func TestFieldTableMatchesIstioAnnotations(t *testing.T) {
	known := map[string]bool{}
	for _, one := range annotation.AllResourceAnnotations() {
		known[one.Name] = true
		if strings.Contains(one.Name, "istio.io/") && fields.AnnotationStatus(one.Name) == fieldtable.Unlisted {
			t.Errorf("%s is not classified; add it to internal/network/fields/table.go", one.Name)
		}
	}
	for _, name := range fields.Annotations() {
		if !known[name] {
			t.Errorf("%s is in the table, but not in the API", name)
		}
	}
}
