package mutators_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mutators"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// mutateRack runs the mutators on a broker pod with the given annotations, in a namespace that has
// annotations too.
func mutateRack(t *testing.T, annotations string, zoneless bool) (pod string, codes []verdict.Code) {
	t.Helper()
	root, err := document.ParseJSON([]byte(`{"apiVersion":"v1","kind":"Pod","metadata":{"name":"kafka-0","namespace":"events","annotations":{` + annotations + `}},
		"spec":{"containers":[{"name":"kafka","image":"confluentinc/cp-kafka:7.9.0","env":[{"name":"KAFKA_ZOOKEEPER_CONNECT","value":"zookeeper:2181"}]}]}}`))
	if err != nil {
		t.Fatal(err)
	}
	state := surroundings.NewFiles("istio-system", "")
	for doc, err := range document.Read(document.NewFile("n.yaml", []byte(`{apiVersion: v1, kind: Namespace, metadata: {name: events, annotations: {sluice.dev/rack: enforce, sluice.dev/mode: "off"}}}`))) {
		if err == nil {
			err = state.AddContext(doc)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	s := settings.Default()
	review := mutators.NewReview(workload.Recognise(t.Context(), root, "", state), document.NewEditor(root), &s, state, "events")
	review.Zoneless = zoneless
	mutators.WithMode{Mutator: mutators.Rack{}}.Mutate(t.Context(), review)
	for i := range review.Changes {
		codes = append(codes, review.Changes[i].Reason)
	}
	for i := range review.Skips {
		codes = append(codes, review.Skips[i].Reason)
	}
	return string(root.AppendJSON(nil)), codes
}

func TestRackRequiresThePodAnnotation(t *testing.T) {
	for annotations, want := range map[string][]verdict.Code{
		``:                            {verdict.RackNamespace},
		`"sluice.dev/mode":"enforce"`: {verdict.RackNamespace},
		`"sluice.dev/rack":"enforce"`: {verdict.RackSet, verdict.RackSelector},
		`"sluice.dev/rack":"off"`:     {verdict.ModeOff},
		`"sluice.dev/rack":"yes"`:     {verdict.ModeInvalid},
	} {
		if _, codes := mutateRack(t, annotations, false); !slices.Equal(codes, want) {
			t.Errorf("{%s}: %v, want %v", annotations, codes, want)
		}
	}
}

// Webhook replicas may disagree about zones during a cluster upgrade, but all brokers must get the
// same patch.
func TestRackPatchIsTheSameWithoutAZone(t *testing.T) {
	zoned, _ := mutateRack(t, `"sluice.dev/rack":"enforce"`, false)
	pod, codes := mutateRack(t, `"sluice.dev/rack":"enforce"`, true)
	if pod != zoned || !strings.Contains(pod, "topology.kubernetes.io/zone") {
		t.Errorf("got pod\n%s\nwant\n%s", pod, zoned)
	}
	if !slices.Contains(codes, verdict.RackNoZone) {
		t.Errorf("no skip warns that the zone may be missing: %v", codes)
	}
}

// An earlier mutator has already edited the script.
func TestRackKeepsEarlierScriptEdits(t *testing.T) {
	root, err := document.ParseJSON([]byte(`{"apiVersion":"v1","kind":"Pod","metadata":{"name":"kafka-0","annotations":{"sluice.dev/rack":"enforce"}},"spec":{"containers":[{"name":"kafka","image":"x","command":["sh","-c",
		"exec kafka-server-start.sh /c.properties --override process.roles=broker,controller --override controller.listener.names=C --override controller.quorum.voters=0@kafka-0.k:9093 --override listeners=P://:9092,C://kafka-0.k:9093 --override advertised.listeners=P://kafka-0.k:9092,C://kafka-0.k:9093"]}]}}`))
	if err != nil {
		t.Fatal(err)
	}
	s := settings.Default()
	s.Mesh.InboundDelivery = settings.DeliveryLocalhost
	state := surroundings.WithSettings(surroundings.None{}, s.Mesh)
	review := mutators.NewReview(workload.Recognise(t.Context(), root, "", state), document.NewEditor(root), &s, state, "events")
	mutators.All().Mutate(t.Context(), review)
	script := root.At("spec", "containers").Items()[0].Get("command").Items()[2].Text()
	for _, want := range []string{"listeners=P://:9092,C://:9093", `--override "broker.rack=$SLUICE_ZONE"`, "--override 'replica.selector.class="} {
		if !strings.Contains(script, want) {
			t.Errorf("%s is not in the script:\n%s", want, script)
		}
	}
}

func TestRackTakesNothingUnseenForSet(t *testing.T) {
	const (
		confluent, wurstmeister = `"image":"confluentinc/cp-kafka:7.9.0",`, `"image":"wurstmeister/kafka:2.13-2.8.1",`
		secret                  = `"envFrom":[{"secretRef":{"name":"s"}}],`
		bothUnknown             = "unknown-value " + "unknown-value" // the rack and the selector
		emptyRack               = `{"name":"KAFKA_BROKER_RACK","value":""}`
		emptySelector           = `{"name":"KAFKA_REPLICA_SELECTOR_CLASS","value":""}`
	)
	reference := func(more string) string {
		return `"env":[{"name":"KAFKA_BROKER_RACK","valueFrom":{"secretKeyRef":{"name":"s","key":"k"` + more + `}}}]`
	}
	for name, test := range map[string]struct{ container, codes, says string }{
		"Secret in envFrom":       {confluent + secret + `"env":[]`, bothUnknown, "Secret s may set it, which Sluice cannot tell; if it does not, add KAFKA_BROKER_RACK with"},
		"unseen ConfigMap":        {confluent + `"envFrom":[{"configMapRef":{"name":"c"}}]`, bothUnknown, "provide that ConfigMap"},
		"another prefix":          {confluent + `"envFrom":[{"prefix":"DB_","secretRef":{"name":"s"}}]`, "set selector", ""},
		"rack left to Sluice":     {confluent + secret + `"env":[` + emptyRack + `]`, "set unknown-value", "add KAFKA_REPLICA_SELECTOR_CLASS with"},
		"both left to Sluice":     {confluent + secret + `"env":[` + emptyRack + `,` + emptySelector + `]`, "set selector", ""},
		"required key":            {confluent + reference(""), "selector already", ""},
		"optional key":            {confluent + reference(`,"optional":true`), "selector unknown-value", "remove optional"},
		"selector left to Sluice": {confluent + secret + `"env":[` + emptySelector + `]`, "selector unknown-value", "add KAFKA_BROKER_RACK with"},
		"Connect":                 {`"image":"confluentinc/cp-kafka-connect:7.9.0",` + secret + `"env":[]`, "unknown-value", "CONNECT_CONSUMER_CLIENT_RACK"},
		"RACK_COMMAND":            {wurstmeister + `"env":[{"name":"RACK_COMMAND","value":"cat /rack"}]`, "selector already", ""},
		"and an empty rack":       {wurstmeister + `"env":[{"name":"RACK_COMMAND","value":"cat /rack"},` + emptyRack + `]`, "selector already", ""},
		"empty RACK_COMMAND":      {wurstmeister + `"env":[{"name":"RACK_COMMAND","value":""}]`, "set selector", ""},
		"possible RACK_COMMAND":   {wurstmeister + secret + `"env":[` + emptyRack + `]`, bothUnknown, "KAFKA_BROKER_RACK and RACK_COMMAND"},
		"conditional line": {`"image":"x","command":["sh","-c","echo broker.id=1 >/c; if [ -f /z ]; then echo broker.rack=a >>/c; fi; exec kafka-server-start.sh /c"]`,
			"selector unknown-value", "a start script may set it"},
	} {
		root, err := document.ParseJSON([]byte(`{"apiVersion":"v1","kind":"Pod","metadata":{"name":"kafka-0","annotations":{"sluice.dev/rack":"enforce"}},
			"spec":{"containers":[{"name":"kafka",` + test.container + `}]}}`))
		if err != nil {
			t.Fatal(err)
		}
		s := settings.Default()
		review := mutators.NewReview(workload.Recognise(t.Context(), root, "", surroundings.None{}), document.NewEditor(root), &s, surroundings.None{}, "events")
		mutators.Rack{}.Mutate(t.Context(), review)
		var reasons, messages []string
		for i := range review.Changes {
			reasons = append(reasons, string(review.Changes[i].Reason))
		}
		for i := range review.Skips {
			reasons, messages = append(reasons, string(review.Skips[i].Reason)), append(messages, review.Skips[i].Message)
		}
		codes, said := strings.ReplaceAll(strings.Join(reasons, " "), "rack/", ""), strings.Join(messages, "\n")
		if codes != test.codes || !strings.Contains(said, test.says) {
			t.Errorf("%s: got %q, %q; want %q, %q", name, codes, said, test.codes, test.says)
		}
	}
}
