package pods_test

import (
	"testing"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/policies"
)

func TestCertificateFacts(t *testing.T) {
	pod := func(annotations, image, env, mount string) string {
		return `apiVersion: v1
kind: Pod
metadata: {name: p, namespace: kafka, annotations: {` + annotations + `}}
spec: {containers: [{name: k, image: "` + image + `", env: [` + env + `], volumeMounts: [{name: v, mountPath: /tls` + mount + `}]}], volumes: [{name: v, secret: {secretName: tls}}]}`
	}
	const (
		kafkaImage = "apache/kafka:4.1.0"
		zkImage    = "zookeeper:3.8.4"
		listeners  = `{name: KAFKA_LISTENERS, value: "A://:9092,B://:9093"}, {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "A:SSL,B:PLAINTEXT,CONTROLLER:SSL"}, {name: KAFKA_INTER_BROKER_LISTENER_NAME, value: A}, {name: KAFKA_ADVERTISED_LISTENERS, value: "B://b.example.com:9093,A://a.example.com:9092"}`
	)
	tests := []struct{ name, pod, certificate, fact, want string }{
		{"nothing restarts it", pod("", kafkaImage, "", ""), "", "renewal_arrives", "no"},
		{"Reloader restarts it", pod(`reloader.stakater.com/auto: "true"`, kafkaImage, "", ""), "", "renewal_arrives", "yes"},
		{"Reloader watches that Secret", pod("secret.reloader.stakater.com/reload: tls", kafkaImage, "", ""), "", "renewal_arrives", "yes"},
		{"reloads", pod("", zkImage, `{name: ZOO_CFG_EXTRA, value: "sslQuorumReloadCertFiles=true"}`, ""), "", "renewal_arrives", "yes"},
		{"reloads a subPath mount", pod("", zkImage, `{name: ZOO_CFG_EXTRA, value: "sslQuorumReloadCertFiles=true"}`, ", subPath: k"), "", "renewal_arrives", "no"},
		{"reloads the client certificate", pod("", zkImage, `{name: JVMFLAGS, value: "-Dzookeeper.client.certReload=true"}`, ""), "", "renewal_arrives", "yes"},
		{"default ZooKeeper", pod("", zkImage, "", ""), "", "renewal_arrives", "no"},
		{"name is covered", pod("", kafkaImage, listeners, ""), "dnsNames: [a.example.com]", "lacking_name", ""},
		{"the name is missing", pod("", kafkaImage, listeners, ""), "dnsNames: [b.example.com]", "lacking_name", "a.example.com"},
		{"common name only", pod("", kafkaImage, listeners, ""), "commonName: a.example.com", "lacking_name", ""},
		{"common name with DNS names", pod("", kafkaImage, listeners, ""), "commonName: a.example.com, dnsNames: [b.example.com]", "lacking_name", "a.example.com"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			state := factstest.Described(t, "apiVersion: cert-manager.io/v1\nkind: Certificate\nmetadata: {name: c, namespace: kafka}\nspec: {secretName: tls, "+test.certificate+"}\n")
			w, _ := factstest.Recognised(t, test.pod)
			for _, sheet := range policies.Facts(t.Context(), w, state) {
				if sheet.Subject == facts.Certificate {
					if got := factstest.Named(sheet)[test.fact]; got != test.want {
						t.Errorf("%s is %v, want %q", test.fact, got, test.want)
					}
					return
				}
			}
			t.Error("the Certificate is not found")
		})
	}
}

func TestServerOnlyCertificates(t *testing.T) {
	for _, test := range []struct {
		usages, asked string
		want          bool
	}{
		{"[server auth]", "required", true},
		{"[server auth]", "none", false},
		{"[server auth, client auth]", "required", false},
		{"[digital signature]", "required", false},
		{"[]", "required", false},
	} {
		state := factstest.Described(t, "apiVersion: cert-manager.io/v1\nkind: Certificate\nmetadata: {name: c, namespace: kafka}\nspec: {secretName: tls, usages: "+test.usages+"}\n")
		w, _ := factstest.Recognised(t, `apiVersion: v1
kind: Pod
metadata: {name: p, namespace: kafka}
spec: {containers: [{name: k, image: "apache/kafka:4.1.0", env: [{name: KAFKA_PROCESS_ROLES, value: broker}, {name: KAFKA_LISTENERS, value: "A://:9092"}, {name: KAFKA_INTER_BROKER_LISTENER_NAME, value: A},
  {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "A:SSL,CONTROLLER:SASL_SSL"}, {name: KAFKA_SSL_CLIENT_AUTH, value: `+test.asked+`}], volumeMounts: [{name: v, mountPath: /tls}]}], volumes: [{name: v, projected: {sources: [{secret: {name: tls}}]}}]}`)
		sheets := policies.Facts(t.Context(), w, state)
		if last := sheets[len(sheets)-1]; last.Subject != facts.Certificate || factstest.Named(last)["lacks_client_usage"] != test.want {
			t.Errorf("%s, %s: got %+v", test.usages, test.asked, factstest.Named(last))
		}
	}
}

func TestCertificatePerListener(t *testing.T) {
	const (
		public   = "---\napiVersion: cert-manager.io/v1\nkind: Certificate\nmetadata: {name: public, namespace: kafka}\nspec: {secretName: public, usages: [server auth], dnsNames: [kafka.example.com]}\n"
		internal = "---\napiVersion: cert-manager.io/v1\nkind: Certificate\nmetadata: {name: internal, namespace: kafka}\nspec: {secretName: internal, usages: [server auth], dnsNames: [other.kafka.svc]}\n"
		stores   = `, {name: KAFKA_LISTENER_NAME_OUT_SSL_KEYSTORE_LOCATION, value: /tls/public/keystore.p12}, {name: KAFKA_LISTENER_NAME_IN_SSL_KEYSTORE_LOCATION, value: /tls/internal/keystore.p12}`
		made     = `, {name: KAFKA_SSL_KEYSTORE_LOCATION, value: /made/keystore.jks}`
	)
	tests := []struct {
		name, stores, certificates, certificate string
		lacking                                 string
		lacksUsage                              bool
	}{
		{"public certificate", stores, public + internal, "public", "", false},
		{"internal certificate", stores, public + internal, "internal", "kafka-0.kafka.svc", true},
		{"ambiguous between two", made, public + internal, "public", "", false},
		{"only certificate", made, public, "public", "kafka-0.kafka.svc", true},
		{"keystore in an unrelated Secret", stores, public, "public", "", false},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			w, _ := factstest.Recognised(t, `apiVersion: v1
kind: Pod
metadata: {name: p, namespace: kafka}
spec:
  containers: [{name: k, image: "apache/kafka:4.1.0", env: [{name: KAFKA_PROCESS_ROLES, value: broker}, {name: KAFKA_LISTENERS, value: "OUT://:9092,IN://:9093"}, {name: KAFKA_INTER_BROKER_LISTENER_NAME, value: IN},
    {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "OUT:SSL,IN:SSL,CONTROLLER:PLAINTEXT"}, {name: KAFKA_SSL_CLIENT_AUTH, value: required}, {name: KAFKA_ADVERTISED_LISTENERS, value: "OUT://kafka.example.com:9092,IN://kafka-0.kafka.svc:9093"}`+test.stores+`],
    volumeMounts: [{name: public, mountPath: /tls/public}, {name: internal, mountPath: /tls/internal}]}]
  volumes: [{name: public, secret: {secretName: public}}, {name: internal, secret: {secretName: internal}}]`)
			facts := factstest.SheetOf(t, policies.Facts(t.Context(), w, factstest.Described(t, test.certificates)), facts.Certificate, "certificate="+test.certificate)
			if facts["lacking_name"] != test.lacking || facts["lacks_client_usage"] != test.lacksUsage {
				t.Errorf("lacking_name is %q, lacks_client_usage is %v", facts["lacking_name"], facts["lacks_client_usage"])
			}
		})
	}
}
