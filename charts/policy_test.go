package charts

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Without webhook pods, the chart renders no RBAC objects, webhook configurations or alerts.
func TestZeroReplicasRendersOnlyPolicyAndSettings(t *testing.T) {
	everything := `{replicas: 0, certificates: {provider: cert-manager}, identity: {namespaces: [kafka]}, policies: {configMap: rules},
		metrics: {serviceMonitor: {enabled: true}, rules: {enabled: true}, dashboards: {enabled: true}}}`
	for _, values := range []string{"{replicas: 0}", everything} {
		list := objects(t, render(t, values))
		if got := list.kinds(); len(list) != 3 || !slices.Equal(got, []string{"ConfigMap", "MutatingAdmissionPolicy", "MutatingAdmissionPolicyBinding"}) {
			t.Errorf("%s: %d of %v", values, len(list), got)
		}
	}
}

func TestZeroReplicasRejectsIncompatibleValues(t *testing.T) {
	lacked, err := LackedBy("1.35")
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		values, want string
		lacked       []Kind
	}{
		{"{replicas: 0, settings: {identity: {ports: [9092]}}}", "settings.identity.ports requires it", nil},
		{"{replicas: 0, admissionPolicy: {enabled: false}}", "installs only the MutatingAdmissionPolicy", nil},
		{"{replicas: 0}", "requires Kubernetes 1.36 or later", lacked},
	} {
		older := release
		older.Lacked = test.lacked
		if _, err := Render(older, valuesOf(t, test.values)); err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s: %v", test.values, err)
		}
	}
}

func TestPolicyIsOmittedOnOlderClusters(t *testing.T) {
	for version, has := range map[string]bool{"": true, "1.30": false, "v1.35.4-eks-1": false, "1.36": true, "1.37.1": true} {
		lacked, err := LackedBy(version)
		if err != nil {
			t.Fatal(err)
		}
		of := release
		of.Lacked = lacked
		text, err := Render(of)
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(string(text), "kind: MutatingAdmissionPolicy\n") != has {
			t.Errorf("%q: not %t", version, has)
		}
	}
	for _, version := range []string{"1.29", "new"} {
		if _, err := LackedBy(version); err == nil {
			t.Errorf("%s was accepted", version)
		}
	}
}

// The policy uses the modes in the settings and excludes the same namespaces as the webhook.
func TestPolicyUsesValues(t *testing.T) {
	values := `{settings: {mode: shadow, mutators: {service-links: enforce, quorum-listen: 'off'}, distributions: [{name: r, title: R, product: kafka,
		images: [{repository: "team*/our-kafka"}], starts: [{program: x}], serviceLinks: ignored}]}, webhooks: {excludedNamespaces: [legacy]}}`
	list := objects(t, render(t, values))
	policy := list.one(t, "MutatingAdmissionPolicy")
	if got, want := object(policy).at("spec", "matchConstraints", "namespaceSelector"), at(object(list.one(t, "MutatingWebhookConfiguration")).at("webhooks").([]any)[0], "namespaceSelector"); !reflect.DeepEqual(got, want) {
		t.Errorf("it applies to %v, want %v", got, want)
	}
	var all strings.Builder
	for _, variable := range object(policy).at("spec", "variables").([]any) {
		fmt.Fprintln(&all, at(variable, "name"), at(variable, "expression"))
	}
	for _, want := range []string{
		"\nholds variables.pod[?'sluice.dev/hold-application'].or(variables.pod[?'sluice.dev/mode']).or(variables.around[?'sluice.dev/hold-application']).or(variables.around[?'sluice.dev/mode']).orValue('shadow') == 'enforce'",
		".orValue('off') == 'enforce'", ".orValue('enforce') == 'enforce'", `(false || ["team","/our-kafka"].all(text, container.image.contains(text))) ? ''`,
	} {
		if !strings.Contains(all.String(), want) {
			t.Errorf("no %s in\n%s", want, &all)
		}
	}
	if left := regexp.MustCompile("@[a-z-]+@").FindString(all.String()); left != "" {
		t.Errorf("placeholder %s was not replaced", left)
	}
}
