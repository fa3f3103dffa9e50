package identity

import (
	"bytes"
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"
)

var update = flag.Bool("update", false, "rewrite the golden files")

var filters = map[string]func(int, string) (string, error){"filter-9092.yaml": Filter, "filter-9092-hbone.yaml": HBONEFilter}

// The admission policy denies edits, so a change to a released filter makes upgrades fail.
func TestFiltersMatchGolden(t *testing.T) {
	t.Parallel()
	for name, filter := range filters {
		got, err := filter(9092, "istio-system")
		if err != nil {
			t.Fatal(err)
		}
		golden := filepath.Join("testdata", name)
		if *update {
			if err := os.WriteFile(golden, []byte(got), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		want, err := os.ReadFile(golden)
		if err != nil {
			t.Fatal(err)
		}
		if got != string(want) {
			t.Errorf("the filter differs from %s:\n%s", golden, got)
		}
	}
}

// Each label selects filters that mention no other port.
func TestFiltersOfTwoPortsShareNothing(t *testing.T) {
	t.Parallel()
	for name, filter := range filters {
		first, _ := filter(9092, "istio-system")
		second, _ := filter(9093, "istio-system")
		if strings.ReplaceAll(first, "9092", "9093") != second {
			t.Errorf("%s: the filters of two ports differ in more than the port", name)
		}
		if strings.Contains(second, "9092") {
			t.Errorf("%s: the filter for 9093 mentions 9092", name)
		}
	}
}

func TestFiltersRejectInvalidPortOrNamespace(t *testing.T) {
	t.Parallel()
	for name, filter := range filters {
		for _, port := range []int{-1, 0, 65536} {
			if _, err := filter(port, "istio-system"); err == nil {
				t.Errorf("%s: port %d was accepted", name, port)
			}
		}
		for _, namespace := range []string{"", "A", "a_b", "a\nb", "-a", strings.Repeat("a", 64)} {
			if _, err := filter(9092, namespace); err == nil {
				t.Errorf("%s: namespace %q was accepted", name, namespace)
			}
		}
	}
}

func TestTooOldForHBONE(t *testing.T) {
	t.Parallel()
	for version, want := range map[string]bool{
		"1.9.30": true, "1.28.12": true, "1.29.0": true, "1.29.1": true, "1.29.1-solo": true,
		LeastHBONEIstio: false, "1.29.10": false, "1.30.0": false, "1.31-dev": false, "1.100.0": false, "2.0.0": false, "unknown": false, "": false,
	} {
		if got := TooOldForHBONE(version); got != want {
			t.Errorf("%q: got %t", version, got)
		}
	}
}

func TestSecretsAreRandomAndValid(t *testing.T) {
	t.Parallel()
	first, err := Secret("kafka", "")
	if err != nil {
		t.Fatal(err)
	}
	value := secretValue(t, first, SecretCurrent)
	if !ValidSecret(value) {
		t.Errorf("the plugin would reject %q", value)
	}
	second, err := Secret("kafka", value)
	if err != nil {
		t.Fatal(err)
	}
	if previous := secretValue(t, second, SecretPrevious); previous != value {
		t.Errorf("previous is %q, not %q", previous, value)
	}
	if secretValue(t, second, SecretCurrent) == value {
		t.Error("the new value is the old one")
	}
	if _, err := Secret("kafka", "short"); err == nil || strings.Contains(err.Error(), "short") {
		t.Errorf("for a value that the plugin rejects: got %v", err)
	}
}

func TestTLVTypesMatchThePlugin(t *testing.T) {
	t.Parallel()
	source, err := os.ReadFile("../principal/src/main/java/dev/sluice/kafka/ProxyV2.java")
	if err != nil {
		t.Fatal(err)
	}
	for name, number := range map[string]string{"ID": "0xE0", "SECRET": "0xE1"} {
		if !regexp.MustCompile(`byte ` + name + ` = \(byte\) ` + number).Match(source) {
			t.Errorf("ProxyV2.java does not define %s as %s", name, number)
		}
	}
}

func TestImageContainsThePluginPath(t *testing.T) {
	t.Parallel()
	source, err := os.ReadFile("../release/image/plugin.go")
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Contains(source, []byte(`"`+PlugInInImage+`"`)) {
		t.Errorf("the image build does not include %s", PlugInInImage)
	}
}

func TestPolicyIsYAML(t *testing.T) {
	t.Parallel()
	var kinds []string
	for part := range bytes.SplitSeq([]byte(Policy()), []byte("\n---\n")) {
		var object struct {
			Kind     string
			Metadata struct{ Name string }
		}
		if err := yaml.Unmarshal(part, &object); err != nil {
			t.Fatal(err)
		}
		kinds = append(kinds, object.Kind+" "+object.Metadata.Name)
	}
	want := "ValidatingAdmissionPolicy sluice-identity-labels, ValidatingAdmissionPolicyBinding sluice-identity-labels, " +
		"ValidatingAdmissionPolicy sluice-identity-filters, ValidatingAdmissionPolicyBinding sluice-identity-filters, " +
		"ValidatingAdmissionPolicy sluice-identity-secrets, ValidatingAdmissionPolicyBinding sluice-identity-secrets"
	if got := strings.Join(kinds, ", "); got != want {
		t.Errorf("the policy has %s", got)
	}
}

func secretValue(t *testing.T, text, key string) string {
	t.Helper()
	var object struct {
		StringData map[string]string `yaml:"stringData"`
	}
	if err := yaml.Unmarshal([]byte(text), &object); err != nil {
		t.Fatal(err)
	}
	return object.StringData[key]
}
