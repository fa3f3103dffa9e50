package mutators

import (
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/model/broker"
)

// nodeIn mutates a node whose namespace is in the given phase, and returns the result.
func nodeIn(t *testing.T, now phase, superUsers string) (proven bool, users []string, reported string) {
	t.Helper()
	asked := identitySettings(9092)
	manifest := strings.Replace(meshed(""), `"CLIENT://:9092"`, `"PLAINTEXT://:9092"`, 1)
	if superUsers != "" {
		manifest = strings.Replace(manifest, "    env:\n", "    env:\n    - {name: KAFKA_SUPER_USERS, value: \""+superUsers+"\"}\n", 1)
	}
	var annotations []string
	if now != phaseNone {
		annotations = []string{PhaseAnnotation, string(now)}
	}
	review, pod := mutate(t, manifest, asked, injected(annotations...))
	container := pod.At("spec", "containers").Items()[0]
	return pod.At("metadata", "labels", identity.Label(9092)) != nil,
		broker.SuperUsers(document.EnvEntry(container, "KAFKA_SUPER_USERS").Get("value").Text()), outcomes(review, "principal-builder")
}

const ownID = "User:spiffe://cluster.local/ns/streams/sa/kafka"

func TestPhaseControlsListenersAndAnonymous(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		now       phase
		written   string
		proven    bool
		users     []string
		wantSkips string
	}{
		{phaseNone, "", true, []string{ownID}, "listener"},
		{phaseNone, "User:ANONYMOUS", true, []string{anonymous, ownID}, "listener"},
		{phasePlaintext, "", false, []string{anonymous}, "anonymous -plaintext"},
		{phasePlaintext, "User:admin; User:ANONYMOUS", false, []string{"User:admin", anonymous}, "-plaintext"},
		{phaseMoving, "User:admin", true, []string{"User:admin", anonymous, ownID}, "anonymous"},
		{phaseMoving, "User:ANONYMOUS", true, []string{anonymous, ownID}, "listener"},
		{phaseMoved, "User:ANONYMOUS;User:admin", true, []string{"User:admin", ownID}, "anonymous"},
		{phaseMoved, "User:ANONYMOUS", true, []string{ownID}, "anonymous"},
		{phaseMoved, "", true, []string{ownID}, "listener"},
		{"done", "User:ANONYMOUS", true, []string{anonymous, ownID}, "-no-phase"},
	} {
		t.Run(string(test.now)+" "+test.written, func(t *testing.T) {
			t.Parallel()
			proven, users, reported := nodeIn(t, test.now, test.written)
			if proven != test.proven || !slices.Equal(users, test.users) || !strings.Contains(reported, test.wantSkips) {
				t.Errorf("mesh identity: %t, super users: %q, reported: %s", proven, users, reported)
			}
		})
	}
}

// During a rolling restart, nodes of adjacent phases coexist. Each must have the other as a super
// user, by its SPIFFE ID or as ANONYMOUS.
func TestAdjacentPhasesAreCompatible(t *testing.T) {
	t.Parallel()
	for _, step := range [][2]phase{{phasePlaintext, phaseMoving}, {phaseMoving, phaseMoved}} {
		for _, written := range []string{"", "User:ANONYMOUS", "User:admin"} {
			for _, pair := range [][2]phase{step, {step[1], step[0]}} {
				proven, users, _ := nodeIn(t, pair[0], written)
				otherProven, otherUsers, _ := nodeIn(t, pair[1], written)
				as := anonymous
				if proven {
					as = ownID
				}
				if !slices.Contains(users, as) {
					t.Errorf("a node in phase %s sees its peers as %s, which is not in %q", pair[0], as, users)
				}
				// A node forwards requests under the principal that it sees for the client.
				if !proven && otherProven && !slices.Contains(otherUsers, anonymous) {
					t.Errorf("a node in phase %s forwards requests as ANONYMOUS, which is not in %q of a node in phase %s", pair[0], otherUsers, pair[1])
				}
			}
		}
	}
}

// Clients of that listener would lose all permissions.
func TestAnonymousIsKeptWithAPlaintextListener(t *testing.T) {
	t.Parallel()
	asked := identitySettings(9093)
	manifest := strings.Replace(meshed(annotated(PhaseAnnotation+": moved")), `"CLIENT://:9092"`, `"PLAINTEXT://:9093,CLIENT://:9092"`, 1)
	manifest = strings.Replace(manifest, "    env:\n", "    env:\n    - {name: KAFKA_SUPER_USERS, value: \"User:ANONYMOUS\"}\n"+
		"    - {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: \"PLAINTEXT:PLAINTEXT,CLIENT:PLAINTEXT\"}\n", 1)
	review, pod := mutate(t, manifest, asked, injected())
	users := document.EnvEntry(pod.At("spec", "containers").Items()[0], "KAFKA_SUPER_USERS").Get("value").Text()
	if reported := outcomes(review, "principal-builder"); !strings.Contains(reported, "-anonymous-stays") || users != anonymous+";"+ownID {
		t.Errorf("the super users are %s, reported %s", users, reported)
	}
}
