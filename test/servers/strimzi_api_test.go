package servers

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/pruning"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/validation"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	celconfig "k8s.io/apiserver/pkg/apis/cel"
	"sigs.k8s.io/yaml"
)

const (
	strimziModel = "io.strimzi.api.kafka.model."
	// strimziJava is the Java version that the newest release is compiled for.
	strimziJava = 21
)

// strimziKinds are the classes of the resources that inject changes.
var strimziKinds = []string{"kafka.Kafka", "nodepool.KafkaNodePool", "connect.KafkaConnect", "mirrormaker2.KafkaMirrorMaker2", "bridge.KafkaBridge"}

// filteredConfigs are the config maps in which inject may add keys, with the class that lists the
// keys which the operator drops from each. "*" stands for every item of a list.
var filteredConfigs = map[string]string{
	"Kafka spec.kafka.config":                                    "kafka.KafkaClusterSpec",
	"Kafka spec.kafka.listeners.*.authentication.listenerConfig": "kafka.listener.KafkaListenerAuthenticationCustom",
	"Kafka spec.zookeeper.config":                                "zookeeper.ZookeeperClusterSpec",
	"Kafka spec.cruiseControl.config":                            "kafka.cruisecontrol.CruiseControlSpec",
	"KafkaConnect spec.config":                                   "connect.KafkaConnectSpec",
}

// strimziRelease is a Strimzi version, and how a manifest for it looks.
type strimziRelease struct {
	version, kafka string
	// generator is the version of crd-generator, which is not available for every release.
	generator string
	// served are the API versions of its CRDs, the storage version first.
	served    []string
	zooKeeper bool
}

// strimziAPI is what a release accepts.
type strimziAPI struct {
	// schemas are keyed by "APIVERSION KIND", and constants by "CLASS.FIELD".
	schemas   map[string]*apiextensions.JSONSchemaProps
	constants map[string][]string
}

// load generates the CRDs from the release's API jar, and reads the constants in it.
func (r strimziRelease) load(t *testing.T) *strimziAPI {
	t.Helper()
	java := findJava(t, strimziJava)
	jars, err := Release{"strimzi", r.version, []string{"io.strimzi:api:" + r.version, "io.strimzi:crd-generator:" + r.generator}, nil}.jars(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	// The generator bundles its own libraries, and the order of a wildcard is unspecified.
	classPath := filepath.Join(jars, "crd-generator-"+r.generator+".jar") + ":" + jars + "/*"
	runJava := func(arguments ...string) string {
		var stderr bytes.Buffer
		command := exec.CommandContext(t.Context(), java, append([]string{"-Xmx256m", "-XX:TieredStopAtLevel=1", "-cp", classPath}, arguments...)...)
		command.Stderr = &stderr
		output, err := command.Output()
		if err != nil {
			t.Fatalf("%s of Strimzi %s: %v\n%s%s", arguments[0], r.version, err, output, &stderr)
		}
		return string(output)
	}
	api := &strimziAPI{schemas: map[string]*apiextensions.JSONSchemaProps{}, constants: map[string][]string{}}

	directory := t.TempDir()
	generate := []string{
		"io.strimzi.crdgenerator.CrdGenerator", "--target-kube", "1.16+", "--crd-api-version", "v1",
		"--api-versions", strings.Join(r.served, ","), "--storage-version", r.served[0], "--yaml",
	}
	for _, class := range strimziKinds {
		generate = append(generate, strimziModel+class+"="+filepath.Join(directory, class))
	}
	runJava(generate...)
	for _, class := range strimziKinds {
		api.readCRD(t, filepath.Join(directory, class))
	}

	reflect := []string{"testdata/Forbidden.java"}
	for _, class := range filteredConfigs {
		if r.zooKeeper || !strings.HasPrefix(class, "zookeeper.") {
			reflect = append(reflect, strimziModel+class)
		}
	}
	for line := range strings.Lines(runJava(reflect...)) {
		name, list, _ := strings.Cut(strings.TrimPrefix(line, strimziModel), "=")
		api.constants[name] = strings.Fields(strings.ReplaceAll(list, ",", " "))
	}
	return api
}

func (a *strimziAPI) readCRD(t *testing.T, file string) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var crd apiextensionsv1.CustomResourceDefinition
	if err := yaml.Unmarshal(text, &crd); err != nil {
		t.Fatalf("%s: %v", file, err)
	}
	for _, version := range crd.Spec.Versions {
		converted := new(apiextensions.JSONSchemaProps)
		if err := apiextensionsv1.Convert_v1_JSONSchemaProps_To_apiextensions_JSONSchemaProps(version.Schema.OpenAPIV3Schema, converted, nil); err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		a.schemas[crd.Spec.Group+"/"+version.Name+" "+crd.Spec.Names.Kind] = converted
	}
}

// problems returns everything that the API server or the operator would reject or drop.
func (a *strimziAPI) problems(ctx context.Context, resource *unstructured.Unstructured) []string {
	return append(a.schemaProblems(ctx, resource), a.forbiddenKeys(resource)...)
}

// schemaProblems prunes and validates a resource as the API server does.
func (a *strimziAPI) schemaProblems(ctx context.Context, resource *unstructured.Unstructured) (problems []string) {
	props := a.schemas[resource.GetAPIVersion()+" "+resource.GetKind()]
	if props == nil {
		return []string{"no CRD serves this kind and version"}
	}
	structural, err := schema.NewStructural(props)
	if err != nil {
		return []string{err.Error()}
	}
	validator, _, err := validation.NewSchemaValidator(props)
	if err != nil {
		return []string{err.Error()}
	}
	object := resource.DeepCopy().Object
	for _, path := range pruning.PruneWithOptions(object, structural, true, schema.UnknownFieldPathOptions{TrackUnknownFieldPaths: true}) {
		problems = append(problems, "unknown field "+path)
	}
	invalid, _ := cel.NewValidator(structural, true, celconfig.PerCallLimit).Validate(ctx, nil, structural, object, nil, celconfig.RuntimeCELCostBudget)
	for _, err := range append(invalid, validation.ValidateCustomResource(nil, object, validator)...) {
		problems = append(problems, err.Error())
	}
	return problems
}

// forbiddenKeys applies the prefixes and their exceptions to every config map of a resource.
func (a *strimziAPI) forbiddenKeys(resource *unstructured.Unstructured) (problems []string) {
	for where, class := range filteredConfigs {
		kind, path, _ := strings.Cut(where, " ")
		if kind != resource.GetKind() {
			continue
		}
		prefixes, exceptions := a.constants[class+".FORBIDDEN_PREFIXES"], a.constants[class+".FORBIDDEN_PREFIX_EXCEPTIONS"]
		for _, key := range keysAt(resource.Object, strings.Split(path, ".")) {
			forbidden := slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(strings.ToLower(key), strings.ToLower(prefix)) })
			if len(prefixes) == 0 {
				problems = append(problems, class+" has no FORBIDDEN_PREFIXES to check "+key+" against")
			} else if forbidden && !slices.Contains(exceptions, key) {
				problems = append(problems, fmt.Sprintf("forbidden key %s in %s", key, path))
			}
		}
	}
	return problems
}

// keysAt returns the keys of the maps at a path.
func keysAt(value any, path []string) (keys []string) {
	fields, _ := value.(map[string]any)
	switch {
	case len(path) == 0:
		for key := range fields {
			keys = append(keys, key)
		}
	case path[0] == "*":
		items, _ := value.([]any)
		for _, item := range items {
			keys = append(keys, keysAt(item, path[1:])...)
		}
	default:
		keys = keysAt(fields[path[0]], path[1:])
	}
	return keys
}
