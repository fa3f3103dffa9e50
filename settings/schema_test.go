package settings_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"reflect"
	"strconv"
	"strings"
	"testing"

	"github.com/invopop/jsonschema"
	validator "github.com/santhosh-tekuri/jsonschema/v6"
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/catalogue"
	meshidentity "github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/findings"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/mutators"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/waivers"
)

var update = flag.Bool("update", false, "rewrite docs/settings.schema.json")

const schemaFile = "../docs/settings.schema.json"

// generate builds the schema from the Settings struct, using its comments as descriptions.
func generate(t *testing.T) []byte {
	t.Helper()
	reflector := jsonschema.Reflector{ExpandedStruct: true, DoNotReference: true, RequiredFromJSONSchemaTags: true}
	if err := reflector.AddGoComments("github.com/sluice-dev/sluice/settings", "."); err != nil {
		t.Fatal(err)
	}
	if err := reflector.AddGoComments("github.com/sluice-dev/sluice/waivers", "../waivers"); err != nil {
		t.Fatal(err)
	}
	schema := reflector.Reflect(&settings.Settings{})
	schema.ID = "https://github.com/sluice-dev/sluice/docs/settings.schema.json"
	schema.Title = "Sluice settings"

	defaults := settings.Default()
	mode := property(t, schema, "mode")
	mode.Enum, mode.Default = values(settings.Modes()), defaults.Mode
	modes := property(t, schema, "mutators")
	modes.AdditionalProperties = &jsonschema.Schema{Type: "string", Enum: values(settings.Modes())}
	modes.PropertyNames = &jsonschema.Schema{Enum: values(mutators.InSettings())}
	actions := property(t, schema, "actions")
	inside := property(t, actions, "namespaces").AdditionalProperties
	for _, each := range []*jsonschema.Schema{actions, inside} {
		property(t, each, "default").Enum = values(verdict.Actions())
		rules := property(t, each, "rules")
		rules.AdditionalProperties = &jsonschema.Schema{Type: "string", Enum: values(verdict.Actions())}
		rules.PropertyNames = &jsonschema.Schema{Pattern: settings.RulePattern}
	}
	property(t, actions, "default").Default = defaults.Actions.Default
	property(t, actions, "denyUpTo").Pattern = findings.VersionPattern
	waived := property(t, schema, "waivers")
	waived.MaxItems, waived.Items.Required = new(uint64(waivers.MaxCount)), []string{"rule", "reason", "expires"}
	property(t, waived.Items, "rule").Pattern = waivers.RulePattern
	property(t, waived.Items, "reason").MaxLength = new(uint64(waivers.MaxReason))
	property(t, waived.Items, "expires").Pattern = waivers.ExpiresPattern
	mesh := property(t, schema, "mesh")
	root := property(t, mesh, "rootNamespace")
	root.Default, root.MinLength = defaults.Mesh.RootNamespace, new(uint64)
	*root.MinLength = 1
	delivery := property(t, mesh, "inboundDelivery")
	delivery.Enum, delivery.Default = values(settings.Deliveries()), defaults.Mesh.InboundDelivery
	images := property(t, schema, "images")
	property(t, images, "registry").Pattern = settings.RegistryPattern
	property(t, images, "pullSecrets").Items.Pattern = settings.NamePattern
	wait := property(t, images, "wait")
	wait.Pattern, wait.Not = settings.ImagePattern, &jsonschema.Schema{Pattern: ":latest$"}
	timeout := property(t, property(t, schema, "initOrdering"), "timeout")
	timeout.Type, timeout.Pattern, timeout.MinLength, timeout.Default = "string", settings.TimeoutPattern, new(uint64(2)), "3m"

	identity := property(t, schema, "identity")
	domain := property(t, identity, "trustDomain")
	domain.Default, domain.MinLength = defaults.Identity.TrustDomain, root.MinLength
	property(t, identity, "image").MinLength = root.MinLength
	roles := property(t, schema, "roles")
	property(t, roles, "namespaces").Items.Pattern, property(t, roles, "controller").Pattern = settings.NamePattern, settings.AccountPattern
	property(t, identity, "limits").Pattern = settings.NamePattern
	property(t, identity, "oldProducers").Items.Pattern = meshidentity.AccountPattern
	port := property(t, identity, "ports").Items
	port.Minimum, port.Maximum = "1", json.Number(strconv.Itoa(settings.HighestPort))

	distributions := property(t, schema, "distributions")
	distributions.MaxItems, distributions.Items = new(uint64(64)), entrySchema(t)

	out, err := json.MarshalIndent(schema, "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	return append(out, '\n')
}

// entrySchema builds the schema of a catalogue entry from its YAML field names.
func entrySchema(t *testing.T) *jsonschema.Schema {
	t.Helper()
	reflector := jsonschema.Reflector{
		ExpandedStruct: true, DoNotReference: true, Anonymous: true, RequiredFromJSONSchemaTags: true, FieldNameTag: "yaml",
		Mapper: func(of reflect.Type) *jsonschema.Schema {
			if of != reflect.TypeFor[catalogue.Variable]() {
				return nil
			}
			property := jsonschema.Schema{Type: "string", MinLength: new(uint64(1))}
			properties := jsonschema.NewProperties()
			for _, name := range []string{"property", "true", "false"} {
				properties.Set(name, &property)
			}
			return &jsonschema.Schema{OneOf: []*jsonschema.Schema{&property, {
				Type: "object", Properties: properties, Required: []string{"property"}, AdditionalProperties: jsonschema.FalseSchema,
			}}}
		},
	}
	if err := reflector.AddGoComments("github.com/sluice-dev/sluice/catalogue", "../catalogue"); err != nil {
		t.Fatal(err)
	}
	row := reflector.Reflect(&catalogue.Distribution{})
	row.Version, row.Required = "", []string{"name", "title", "product", "starts", "serviceLinks"}
	var products []any
	for _, product := range catalogue.Products() {
		if product != catalogue.AnyProduct {
			products = append(products, product)
		}
	}
	property(t, row, "product").Enum = products
	property(t, row, "serviceLinks").Enum = []any{catalogue.LinksIgnored, catalogue.LinksBecomeSettings, catalogue.LinksStopStart}
	starts := property(t, row, "starts")
	starts.MinItems = new(uint64(1))
	property(t, starts.Items, "program").Pattern, property(t, starts.Items, "class").Pattern = catalogue.StartPattern, catalogue.StartPattern
	image := property(t, property(t, row, "images").Items, "repository")
	image.Pattern, image.MaxLength = catalogue.RepositoryPattern, new(uint64(255))
	image.AllOf = []*jsonschema.Schema{{Pattern: `^[^*]*(\*[^*]*){0,3}$`}}
	property(t, row, "images").MaxItems, starts.MaxItems = new(uint64(32)), new(uint64(64))
	starts.Items.OneOf = []*jsonschema.Schema{{Required: []string{"program"}}, {Required: []string{"class"}}}
	return row
}

func property(t *testing.T, schema *jsonschema.Schema, name string) *jsonschema.Schema {
	t.Helper()
	found, ok := schema.Properties.Get(name)
	if !ok {
		t.Fatalf("the struct has no %s", name)
	}
	return found
}

func values[T any](all []T) []any {
	anys := make([]any, len(all))
	for i, value := range all {
		anys[i] = value
	}
	return anys
}

func TestCommittedSchemaIsUpToDate(t *testing.T) {
	want := generate(t)
	if *update {
		if err := os.WriteFile(schemaFile, want, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	committed, err := os.ReadFile(schemaFile)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(committed, want) {
		t.Errorf("%s is stale: run go test ./settings -update", schemaFile)
	}
}

// TestSchemaAndReaderAgree checks that both accept and reject the same inputs.
func TestSchemaAndReaderAgree(t *testing.T) {
	schema, err := validator.NewCompiler().Compile(schemaFile)
	if err != nil {
		t.Fatal(err)
	}
	full, err := os.ReadFile("testdata/full.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		name, text string
		valid      bool
	}{
		// The validator reads YAML 1.1, where an unquoted off is a boolean.
		{"every key", string(bytes.ReplaceAll(full, []byte(": off #"), []byte(`: "off" #`))), true},
		{"no key", "{}", true},
		{"unknown key", "mdoe: shadow", false},
		{"unknown key of mesh", "mesh: {root: x}", false},
		{"unknown mode", "mode: audit", false},
		{"unknown mode of a mutator", "mutators: {service-links: audit}", false},
		{"unknown mutator", "mutators: {links: shadow}", false},
		{"unknown delivery", "mesh: {inboundDelivery: somewhere}", false},
		{"an entry", customEntry, true},
		{"an entry without a title", strings.Replace(customEntry, "title: Ours", "reference: x", 1), false},
		{"an entry with an unknown key", strings.Replace(customEntry, "title: Ours", "titel: Ours", 1), false},
		{"an entry with an unknown product", strings.Replace(customEntry, "product: kafka", "product: pulsar", 1), false},
		{"an entry with product any", strings.Replace(customEntry, "product: kafka", "product: any", 1), false},
		{"an entry with an invalid program", strings.Replace(customEntry, "start-kafka.sh", "'start kafka'", 1), false},
		{"an entry with an invalid image", strings.Replace(customEntry, "team/ours", "'team ours'", 1), false},
		{"an entry with four wildcards in an image", strings.Replace(customEntry, "team/ours", "'a*b*c*/ours*x'", 1), false},
		{"an entry with 33 images", strings.Replace(customEntry, "{repository: team/ours}", strings.Repeat("{repository: team/ours}, ", 33), 1), false},
		{"an entry with 65 starts", strings.Replace(customEntry, "{program: start-kafka.sh, anywhere: true}", strings.Repeat("{program: start-kafka.sh}, ", 65), 1), false},
		{"a start with both program and class", strings.Replace(customEntry, "anywhere: true", "class: a.B", 1), false},
		{"a start with an unknown key", strings.Replace(customEntry, "anywhere", "anywere", 1), false},
		{"an entry that is a string", "distributions: [ours]", false},
		{"empty namespace", "mesh: {rootNamespace: ''}", false},
		{"port out of range", "identity: {ports: [70000]}", false},
		{"port as a string", "identity: {ports: ['9092']}", false},
		{"ports not a list", "identity: {ports: 9092}", false},
		{"empty image", "identity: {image: ''}", false},
		{"a string for a boolean", "identity: {imageVolume: 'true'}", false},
		{"null", "mesh: null", false},
		{"sequence", "mutators: [service-links]", false},
		{"an image by its digest", "images: {wait: 'registry.example.com:5000/sluice/sluice@sha256:" + strings.Repeat("0f", 32) + "'}", true},
		{"an image by tag and digest", "images: {wait: 'sluice/sluice:v1@sha256:" + strings.Repeat("0f", 32) + "'}", true},
		{"an image by its tag", "images: {wait: 'sluice:v1.2.3'}", true},
		{"actions", "actions: {default: 'off', rules: {mesh: deny}, namespaces: {a: {rules: {mesh/host-port: audit}}}}", true},
		{"a version for deny", "actions: {denyUpTo: '0.2'}", true},
		{"a patch version for deny", "actions: {denyUpTo: 0.2.1}", false},
		{"no such action", "actions: {default: block}", false},
		{"no such action in a namespace", "actions: {namespaces: {a: {default: block}}}", false},
		{"an invalid rule name", "actions: {rules: {Mesh: warn}}", false},
		{"an action for a namespace as a whole", "actions: {namespaces: {a: warn}}", false},
		{"a waiver", "waivers: [{rule: mesh/host-port, container: a, name: b, namespace: c, reason: x, expires: '2027-01-31'}]", true},
		{"a waiver without a reason", "waivers: [{rule: mesh/host-port, expires: '2027-01-31'}]", false},
		{"a waiver of a group", "waivers: [{rule: mesh, reason: x, expires: '2027-01-31'}]", false},
		{"a waiver for 90 days", "waivers: [{rule: mesh/host-port, reason: x, expires: 90d}]", false},
		{"the tag latest", "images: {wait: 'sluice:latest'}", false},
		{"an image of a registry without a tag", "images: {wait: 'registry.example.com:5000/sluice'}", false},
		{"an image without a tag", "images: {wait: sluice}", false},
		{"a short digest", "images: {wait: 'sluice@sha256:0f'}", false},
		{"an empty image", "images: {wait: ''}", false},
		{"an image that is a number", "images: {wait: 7}", false},
		{"a registry with a port and a path", "images: {registry: 'mirror:5000/a/b'}", true},
		{"a registry with a scheme", "images: {registry: 'https://mirror'}", false},
		{"a registry with a slash at the end", "images: {registry: 'mirror/'}", false},
		{"a Secret", "images: {pullSecrets: [mirror.example.com]}", true},
		{"no Secrets", "images: {pullSecrets: []}", true},
		{"one Secret, as a string", "images: {pullSecrets: mirror}", false},
		{"an invalid Secret name", "images: {pullSecrets: [Mirror]}", false},
		{"a duration", "initOrdering: {timeout: 1h30m10s}", true},
		{"a zero duration", "initOrdering: {timeout: 0s}", false},
		{"an empty duration", "initOrdering: {timeout: ''}", false},
		{"a duration without a unit", "initOrdering: {timeout: '90'}", false},
		{"a number for a duration", "initOrdering: {timeout: 90}", false},
		{"a duration that is too long", "initOrdering: {timeout: 10000h}", false},
	} {
		t.Run(test.name, func(t *testing.T) {
			asJSON, err := yaml.YAMLToJSON([]byte(test.text))
			if err != nil {
				t.Fatal(err)
			}
			value, err := validator.UnmarshalJSON(bytes.NewReader(asJSON))
			if err != nil {
				t.Fatal(err)
			}
			if err := schema.Validate(value); (err == nil) != test.valid {
				t.Errorf("schema validation: %v", err)
			}
			if _, err := settings.Parse([]byte(test.text), "s", pipeline.Names()); (err == nil) != test.valid {
				t.Errorf("parser: %v", err)
			}
		})
	}
}
