package counters

import (
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

// test/prometheus runs the queries.
func TestCredentialsAreSentAndNeverPrinted(t *testing.T) {
	const secret = "s3cret"
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, password, _ := r.BasicAuth()
		switch prefix := strings.TrimSuffix(r.URL.Path, "/api/v1/query"); {
		case password != secret && r.Header.Get("Authorization") != "Bearer "+secret:
			w.WriteHeader(http.StatusUnauthorized)
		case prefix == "/moved":
			http.Redirect(w, r, "/api/v1/query?"+secret, http.StatusFound)
		case prefix == "/page":
			fmt.Fprint(w, "<html>", secret)
		case prefix == "/partial":
			fmt.Fprintf(w, `{"status":"success","warnings":[%q],"data":{"resultType":"scalar","result":[1,"1"]}}`, secret)
		case prefix == "/victoria", prefix == "/victoria-partial":
			fmt.Fprintf(w, `{"status":"success","isPartial":%t,"data":{"resultType":"vector","result":[{"metric":{},"value":[31,"1"]}]}}`, prefix != "/victoria")
		case r.FormValue("query") == "time()":
			fmt.Fprint(w, `{"status":"success","data":{"resultType":"scalar","result":[1,"1"]}}`)
		default:
			fmt.Fprint(w, `{"status":"success","data":{"resultType":"vector","result":[null]}}`)
		}
	}))
	defer server.Close()
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	withUser := func(password string) string { return strings.Replace(server.URL, "//", "//me:"+password+"@", 1) }
	for i, test := range []struct {
		Options
		want string
	}{
		{Options{URL: server.URL, CA: ca, Token: secret}, "<nil>"},
		{Options{URL: withUser(secret), CA: ca}, "<nil>"},
		{Options{URL: server.URL, CA: ca, Headers: []string{"Authorization: Bearer " + secret}}, "<nil>"},
		{Options{URL: withUser(secret)}, "--prometheus-ca-file"},
		{Options{URL: withUser(secret + "x"), CA: ca}, "--prometheus-token-file"},
		{Options{URL: withUser(secret + "%")}, "expected a URL"},
		{Options{URL: server.URL + "/moved", CA: ca, Token: secret}, "redirects"},
		{Options{URL: server.URL + "/page", CA: ca, Token: secret}, "not from Prometheus"},
		{Options{URL: server.URL + "/partial", CA: ca, Token: secret}, "may be partial"},
		{Options{URL: server.URL + "/victoria", CA: ca, Token: secret}, "<nil>"},
		{Options{URL: server.URL + "/victoria-partial", CA: ca, Token: secret}, "may be partial"},
		{Options{URL: server.URL, Headers: []string{secret}}, "NAME: VALUE"},
		{Options{URL: server.URL, Selector: `a="b"} or up{c="d"`}, "expected label matchers"},
	} {
		test.Since = time.Hour
		client, err := New(&test.Options)
		if err == nil {
			_, err = client.Read(t.Context(), Cluster{Namespace: "bus"})
		}
		if got := fmt.Sprint(err); !strings.Contains(got, test.want) || strings.Contains(got, secret) {
			t.Errorf("case %d: got %s, want %s", i, got, test.want)
		}
	}
}
