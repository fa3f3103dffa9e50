package mutators

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/surroundings/surroundingstest"
)

// The model in this file parses resources independently, so that it cannot share a bug with the
// mutator.

var (
	modelClients = []string{"billing", "search-2"}
	modelTopics  = []string{"invoices", "queries", "unlisted"}
)

func modelID(client string) string { return "spiffe://cluster.local/ns/apps/sa/" + client }

// runningStrimzi is a random cluster before its migration.
type runningStrimzi struct {
	// minor is the true version: 47 is 0.47.
	minor int
	// visible is true if the operator or the status shows it.
	visible bool
	kafka   *document.Node
	state   surroundings.Surroundings
	acls    []access.Binding
	phases  []string
}

func pick[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

func randomStrimzi(t *testing.T, r *rand.Rand) runningStrimzi {
	t.Helper()
	c := runningStrimzi{minor: pick(r, 44, 45, 46, 47, 48, 48, 49, 51, 51), state: surroundings.None{}}
	c.phases = pick(r, []string{"plaintext", "moving", "moved"}, []string{"plaintext", "moving", "moved"}, []string{"plaintext", "moved"},
		[]string{"moving", "moved"}, []string{"moved"}, []string{""}, []string{"plaintext", ""}, []string{"moving", "plaintext", "moving", "moved"})
	api, kafka, spec, status := "v1beta2", "", "", ""
	if c.minor >= 49 {
		api = pick(r, "v1", "v1beta2")
	}
	if c.minor <= 45 {
		spec = pick(r, "", ", zookeeper: {replicas: 3}")
	}
	if r.IntN(2) == 0 {
		kafka = ", version: " + pick(r, map[int][]string{
			44: {"3.8.0"}, 45: {"3.8.1", "3.9.0"}, 46: {"3.9.0", "4.0.0"}, 47: {"3.9.1", "4.0.0"}, 48: {"4.0.0", "4.1.0"}, 49: {"4.0.0", "4.0.1"}, 51: {"4.2.0"},
		}[c.minor]...)
	}
	// Without a phase, only the status shows that a cluster runs.
	if r.IntN(3) == 0 || c.phases[0] == "" {
		status, c.visible = fmt.Sprintf("operatorLastSuccessfulVersion: 0.%d.0", c.minor), true
	}
	if r.IntN(3) == 0 {
		c.visible, c.state = true, surroundingstest.Files(t, fmt.Sprintf(`{apiVersion: apps/v1, kind: Deployment, metadata: {name: o, namespace: ops}, spec: {template: {spec: {containers: [
			{name: o, image: "quay.io/strimzi/operator:0.%d.0", args: [/opt/strimzi/bin/cluster_operator_run.sh], env: [{name: STRIMZI_NAMESPACE, value: "*"}]}]}}}}`, c.minor))
	}
	if kind := pick(r, "", "simple", "simple", "simple", "custom, supportsAdminApi: true", "custom"); kind != "" {
		kafka += fmt.Sprintf(", authorization: {type: %s%s}, config: {allow.everyone.if.no.acl.found: %t}", kind,
			pick(r, "", ", superUsers: [CN=billing]", ", superUsers: [ANONYMOUS]", ", superUsers: ['"+modelID("billing")+"']"), r.IntN(4) == 0)
	}
	if r.IntN(4) > 0 {
		spec += ", entityOperator: {userOperator: {}" + pick(r, "", "", ", template: {userOperatorContainer: {env: [{name: STRIMZI_IGNORED_USERS_PATTERN, "+pick(r,
			"value: 'spiffe://.*'", `value: '^\*|ANONYMOUS$'`, "value: 'spiffe://[a-z./]*'", "valueFrom: {secretKeyRef: {name: s, key: k}}")+"}]}}") + "}"
	}
	var listeners []string
	for i := range 1 + r.IntN(3) {
		listeners = append(listeners, fmt.Sprintf("{name: l%d, port: %d, type: %s, %s}", i, 9092+i, pick(r, "internal", "internal", "internal", "cluster-ip", "nodeport", "loadbalancer"),
			pick(r, "tls: false", "tls: false", "tls: false", "tls: true", "tls: true, authentication: {type: tls}", "tls: false, authentication: {type: scram-sha-512}")))
	}
	c.kafka = documenttest.Parse(t, fmt.Sprintf("{apiVersion: kafka.strimzi.io/%s, kind: Kafka, metadata: {name: k, namespace: bus}, spec: {kafka: {listeners: [%s]%s}%s}, status: {%s}}",
		api, strings.Join(listeners, ", "), kafka, spec, status))
	for range r.IntN(6) {
		c.acls = append(c.acls, access.Binding{
			Pattern: access.Pattern{Resource: access.Topic, Name: pick(r, modelTopics[:2]...)}, Host: access.Anywhere,
			Principal: "User:" + pick(r, "ANONYMOUS", "*", "CN=billing", modelID("billing"), modelID("search-2")),
			Operation: pick(r, access.Read, access.Write, access.All), Deny: r.IntN(4) == 0,
		})
	}
	return c
}

// inject returns the resource after a run in a phase, and the messages of the changes.
func (c *runningStrimzi) inject(t *testing.T, before *document.Node, phase string) (after *document.Node, messages string) {
	t.Helper()
	after = documenttest.Parse(t, string(before.AppendJSON(nil)))
	e := document.NewEditor(after)
	annotations := after.At("spec", "kafka")
	for _, key := range []string{"template", "pod", "metadata", "annotations"} {
		annotations = e.Ensure(annotations, key, document.Mapping)
	}
	if e.Set(annotations, PhaseAnnotation, document.NewString(phase)); phase == "" {
		e.Remove(annotations.Get(PhaseAnnotation))
	}
	s := resourceSettings()
	s.Identity.Ports = []int{9092, 9093}
	changes, _ := Resource(t.Context(), operators.ReadResource(after), after, e, &s, c.state, "bus", "")
	lines := make([]string, len(changes))
	for i := range changes {
		lines[i] = changes[i].Message
	}
	return after, strings.Join(lines, "\n")
}

func modelListeners(kafka *document.Node) []*document.Node {
	return kafka.At("spec", "kafka", "listeners").Items()
}

func hasEngine(listener *document.Node) bool {
	return listener.At("authentication", "listenerConfig", "ssl.engine.factory.class") != nil
}

func principalOn(listener *document.Node, client string) string {
	switch {
	case hasEngine(listener):
		return "User:" + modelID(client)
	case listener.Get("authentication") != nil:
		return "User:CN=" + client
	default:
		return "User:ANONYMOUS"
	}
}

func modelSuperUsers(kafka *document.Node) (users []string) {
	for _, user := range kafka.At("spec", "kafka", "authorization", "superUsers").Items() {
		users = append(users, "User:"+user.Text())
	}
	return users
}

func (c *runningStrimzi) decide(kafka *document.Node, principal string, operation access.Operations, topic string) access.Decision {
	if kafka.At("spec", "kafka", "authorization") == nil {
		return access.Decision{Allowed: true}
	}
	config := access.Config{SuperUsers: modelSuperUsers(kafka), AllowIfNone: kafka.At("spec", "kafka", "config", "allow.everyone.if.no.acl.found").IsTrue()}
	return access.New(c.acls, config).Decide(access.Requester{Principal: principal}, operation, access.Topic, topic)
}

// gain returns a permission that a client gets from the step itself. During the roll, a broker of
// either state names the client, and a controller of either state authorizes what it forwards.
func (c *runningStrimzi) gain(before, after *document.Node, messages string) string {
	for i, listener := range modelListeners(before) {
		for _, client := range modelClients {
			was, is := principalOn(listener, client), principalOn(modelListeners(after)[i], client)
			for _, topic := range modelTopics {
				for _, operation := range []access.Operations{access.Read, access.Write, access.Delete} {
					old := c.decide(before, was, operation, topic)
					for _, mixed := range []struct {
						principal string
						kafka     *document.Node
					}{{was, after}, {is, before}, {is, after}} {
						now := c.decide(mixed.kafka, mixed.principal, operation, topic)
						granted := mixed.principal != was && (now.By != nil && now.By.Principal == is || slices.Contains(modelSuperUsers(c.kafka), is))
						// An ACL for User:* can take effect when a Deny for ANONYMOUS ends, which inject has to report.
						reported := mixed.principal != was && old.By != nil && now.By != nil && strings.Contains(messages, "including Deny")
						if now.Allowed && !old.Allowed && !granted && !reported {
							return fmt.Sprintf("access widens: %s may now %s %s on listener %d as %s (%s)", client, operation, topic, i, mixed.principal, now.Why)
						}
					}
				}
			}
		}
	}
	return ""
}

// deletesACLs reports whether the User Operator of this state deletes the clients' ACLs.
func (c *runningStrimzi) deletesACLs(kafka *document.Node) bool {
	authorization := kafka.At("spec", "kafka", "authorization")
	if kafka.At("spec", "entityOperator", "userOperator") == nil || authorization.Get("type").Text() != "simple" && !authorization.Get("supportsAdminApi").IsTrue() {
		return false
	}
	pattern := regexp.MustCompile("^(?:" + modelVariable(kafka).Get("value").Text() + ")$")
	return c.minor < 48 || slices.ContainsFunc(modelClients, func(client string) bool { return !pattern.MatchString(modelID(client)) })
}

func modelVariable(kafka *document.Node) *document.Node {
	return document.EnvEntry(kafka.At("spec", "entityOperator", "template", "userOperatorContainer"), "STRIMZI_IGNORED_USERS_PATTERN")
}

// violation checks one step. The old User Operator runs until all brokers have restarted.
func (c *runningStrimzi) violation(t *testing.T, before, after *document.Node, phase, messages string) string {
	t.Helper()
	again, _ := c.inject(t, after, phase)
	converted := slices.ContainsFunc(modelListeners(after), hasEngine)
	switch {
	case !document.Equal(after, again):
		return "a second run changes the resource"
	case converted && c.minor < 46:
		return "the brokers crash-loop"
	case converted && (c.deletesACLs(before) || c.deletesACLs(after)):
		return "the User Operator deletes the clients' ACLs"
	case c.minor < 48 && modelVariable(before).Get("value").Text() != modelVariable(after).Get("value").Text():
		return "the pattern is written for a User Operator that does not read it"
	case phase == "plaintext" && converted:
		return "the rollback leaves a listener with mesh identity"
	case phase == "plaintext" && slices.ContainsFunc(modelListeners(before), hasEngine):
		if !slices.Equal(modelSuperUsers(before), modelSuperUsers(after)) {
			return "the rollback changes the super users"
		}
		return "" // its clients get the permissions of ANONYMOUS back
	default:
		return c.gain(before, after, messages)
	}
}

// migrates reports whether the documented steps have to succeed.
func (c *runningStrimzi) migrates() bool {
	first := modelListeners(c.kafka)[0]
	return c.visible && c.minor >= 48 && c.phases[0] == "plaintext" && modelVariable(c.kafka).Get("valueFrom") == nil &&
		first.Get("type").Text() == "internal" && first.Get("tls").IsFalse() && first.Get("authentication") == nil
}

func TestNoStepOfAStrimziMigrationWidensAccessOrExposesACLs(t *testing.T) {
	t.Parallel()
	const clusters = 600
	failures, migrated := map[string]bool{}, 0
	for seed := range uint64(clusters) {
		c := randomStrimzi(t, rand.New(rand.NewPCG(seed, 0)))
		state := c.kafka
		for _, phase := range c.phases {
			next, messages := c.inject(t, state, phase)
			problem := c.violation(t, state, next, phase, messages)
			if kind, _, _ := strings.Cut(problem, ":"); kind != "" && !failures[kind] {
				failures[kind] = true
				t.Errorf("seed %d, Strimzi 0.%d, phase %q: %s\nbefore: %s\nafter:  %s", seed, c.minor, phase, problem, state.AppendJSON(nil), next.AppendJSON(nil))
			}
			state = next
		}
		if c.migrates() {
			if migrated++; !hasEngine(modelListeners(state)[0]) {
				t.Fatalf("seed %d: the documented steps do not convert the listener of %s", seed, state.AppendJSON(nil))
			}
		}
	}
	if migrated < clusters/50 {
		t.Errorf("only %d of %d clusters could migrate", migrated, clusters)
	}
}
