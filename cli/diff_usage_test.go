package cli_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/cli"
)

// make test-usage has the answers that need traffic.
func TestDiffPassesNoRevocationWithoutEvidence(t *testing.T) {
	empty := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.Header.Get("Authorization") != "Bearer token":
			w.WriteHeader(http.StatusUnauthorized)
		case r.FormValue("query") == "time()":
			fmt.Fprint(w, `{"status":"success","data":{"resultType":"scalar","result":[1,"1"]}}`)
		default:
			fmt.Fprint(w, `{"status":"success","data":{"resultType":"vector","result":[]}}`)
		}
	}))
	defer empty.Close()
	t.Setenv("SLUICE_PROMETHEUS_TOKEN", "token")
	const file = "../examples/identity/acls.yaml"
	job, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	expand := strings.NewReplacer("FILE", file, "URL", "--prometheus="+empty.URL, "SELECTOR", `--prometheus-selector=job="kafka"`)
	for _, test := range []struct {
		arguments string
		code      int
		text      string
	}{
		{"FILE - URL SELECTOR --fail-on in-use", 2, "no series kafka_server_cluster_id"},
		{"FILE - URL SELECTOR -o json", 1, `"state": "unknown"`},
		{"- FILE URL SELECTOR --fail-on in-use", 0, "+  Write"},
		{"FILE - URL", 2, "where the brokers run"},
		{"FILE - URL --since 0s", 2, "must be between"},
		{"FILE - --prometheus=", 2, "expected a URL"},
		{"FILE - --fail-on in-use", 2, "need --prometheus"},
		{"FILE - --since 1d", 2, "needs --prometheus"},
		{"FILE URL --bootstrap " + empty.Listener.Addr().String(), 2, "would show as a gain"},
	} {
		var out strings.Builder
		code := cli.Run(t.Context(), strings.Fields(expand.Replace("acl diff "+test.arguments)), strings.NewReader(strings.Replace(string(job), "--producer", "", 1)), &out, &out)
		if code != test.code || !strings.Contains(out.String(), test.text) {
			t.Errorf("%s: exit code %d\n%s", test.arguments, code, &out)
		}
	}
}
