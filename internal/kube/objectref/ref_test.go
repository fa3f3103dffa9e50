package objectref

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"k8s.io/client-go/rest"

	"github.com/sluice-dev/sluice/verdict"
)

func TestParseReadsKubectlSpellings(t *testing.T) {
	for text, want := range map[string]string{
		"a": "||flag|a", "shop/a": "||shop|a", "kafka/a": "||kafka|a", "SA/a": "serviceaccount||flag|a", "serviceaccounts.v1./a": "serviceaccount||flag|a",
		"deploy/a": "deployment||flag|a", "Deployments.v1.apps/a": "deployment|apps|flag|a", "kmm2/a": "kafkamirrormaker2||flag|a",
		"ScaledObject/a": "scaledobject||flag|a", "kafkausers.v1beta2.kafka.strimzi.io/a": "kafkauser|kafka.strimzi.io|flag|a",
		"system:serviceaccount:shop:a": "serviceaccount||shop|a",
	} {
		r, err := Parse(text, "flag")
		if got := strings.Join([]string{r.Kind, r.Group, r.Namespace, r.Name}, "|"); err != nil || got != want {
			t.Errorf("%s gives %s, %v; want %s", text, got, err, want)
		}
	}
	for _, text := range []string{"", "/", "a/", "/a", "a/b/c", "./a", "spiffe://a/ns/b/sa/c"} {
		if r, err := Parse(text, ""); err == nil {
			t.Errorf("%q gives %+v, want an error", text, r)
		}
	}
}

func TestSelectPrefersTheKubeconfigNamespace(t *testing.T) {
	deployment := func(namespace, name, account string) []verdict.Object {
		return []verdict.Object{{APIVersion: "apps/v1", Kind: "Deployment", Namespace: namespace, Name: name}, AccountOf("ns/" + namespace + "/sa/" + account)}
	}
	all := [][]verdict.Object{deployment("shop", "web", "app"), deployment("shop", "till", "app"), deployment("jobs", "web", "other")}
	for _, test := range []struct{ text, namespace, preferred, want string }{
		{"deploy/web", "", "shop", "shop/web"},
		{"deploy/web", "jobs", "shop", "jobs/web"},
		{"deploy/till", "", "jobs", "shop/till"},
		{"deploy/till", "jobs", "", ""},
		{"deploy/web", "", "default", "ambiguous"},
		{"jobs/web", "", "shop", "jobs/web"},
		{"sa/app", "", "", "shop/web shop/till"},
		{"shop/app", "", "", "shop/web shop/till"},
		{"app", "", "", ""},
		{"deployment.batch/till", "", "", ""},
	} {
		r, _ := Parse(test.text, test.namespace)
		found, err := Select(r, test.preferred, all, func(names []verdict.Object) []verdict.Object { return names })
		var got []string
		for _, names := range found {
			got = append(got, names[0].Namespace+"/"+names[0].Name)
		}
		if err != nil {
			got = []string{"ambiguous"}
		}
		if strings.Join(got, " ") != test.want {
			t.Errorf("%+v gives %q, %v", test, got, err)
		}
	}
}

func TestCompletionOffersTheKindsThatMayBeListed(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/apis/apps/v1/namespaces/shop/deployments", "/api/v1/namespaces/shop/serviceaccounts", "/api/v1/namespaces/shop/pods":
			_, _ = fmt.Fprint(w, `{"items": [{"metadata": {"name": "till"}}]}`)
		default:
			w.WriteHeader(http.StatusForbidden)
		}
	}))
	defer server.Close()
	for typed, want := range map[string][]string{"": {"deployment/till", "sa/till"}, "po/t": {"po/till"}, "shop/": {"shop/till"}, "sts/": nil} {
		if got := Complete(typed, "shop", List(t.Context(), &rest.Config{Host: server.URL}, Scope(typed, "shop"))); !slices.Equal(got, want) {
			t.Errorf("%q gives %q, want %q", typed, got, want)
		}
	}
}
