package agreement

import (
	"cmp"
	"encoding/json"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/aclsync"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/acl/rolesconfig"
)

// written returns the ACLs that the controller plans for a cluster. Its config, the resolution of Roles and
// the plan are the controller's own code. Which cluster an address reaches is known from the generator.
func (f *fleet) written(t *testing.T, k kafka) []access.Binding {
	t.Helper()
	text, _ := json.Marshal(f.controller) // it has only strings, numbers and lists
	config, err := rolesconfig.Parse(text)
	if err != nil || config.Shadow || f.stopped {
		return nil
	}
	entries := slices.DeleteFunc(slices.Clone(config.Clusters), func(entry rolesconfig.Cluster) bool {
		if entry.Bootstrap == "" { // it stops if it discovers two clusters
			return entry.Namespace != k.namespace || slices.ContainsFunc(f.clusters, func(other kafka) bool { return other != k && other.namespace == k.namespace })
		}
		return strings.Replace(entry.Bootstrap, ".svc.cluster.local", "", 1) != k.name+"."+k.namespace+":9092"
	})
	if len(entries) != 1 { // of two, either may connect first
		return nil
	}
	var roles kafkaroles.Objects
	for _, object := range load(t, f.objects).Objects {
		roles.Add(nil, object.Root, "")
	}
	target := config.Target(entries[0], entries[0].MeshNaming(cmp.Or(config.TrustDomain, "cluster.local")))
	return aclsync.Prepare(nil, roles.Resolve(target).ACLs(), aclsync.Options{Owner: "controller"}, func() bool { return false }).After()
}

func TestCanIOnlySaysYesToWhatTheControllerWrites(t *testing.T) {
	settings := write(t, identitySettings)
	var plain, assumed atomic.Int64
	eachFleet(t, func(t *testing.T, r *rand.Rand, f *fleet) {
		i := r.IntN(len(f.clients))
		namespace, name := clientName(i)
		k, file := f.clusters[f.clients[i]], write(t, manifests(f.objects))
		arguments := []string{"can-i", "write", "topic", name, "-n", namespace, "-f", file, "--settings", settings}
		arguments = append(arguments, pick(r, []string{"--as", "deploy/" + name}, []string{"--as", "sa/" + name},
			[]string{"--principal", k.principal(namespace, name), "--cluster", k.namespace + "/" + k.name})...)
		got := decode[struct {
			Answer, Principal string
			Assumptions       []string
		}](t, arguments...)
		switch need := (access.Requirement{Operation: access.Write, Pattern: access.Pattern{Resource: access.Topic, Name: name}}); {
		case got.Answer != "yes":
		case f.controller == nil:
			if assumed.Add(1); len(got.Assumptions) == 0 {
				t.Errorf("%q assumes nothing without a controller", arguments)
			}
		case !access.New(f.written(t, k), access.Config{}).Answer(access.Requester{Principal: k.principal(namespace, name)}, need).Allowed:
			t.Errorf("%q gives %+v, but the controller does not write that", arguments, got)
		case len(got.Assumptions) == 0:
			plain.Add(1)
		}
	})
	if !testing.Short() && *fleets >= 500 && (plain.Load() < 20 || assumed.Load() < 10) {
		t.Errorf("only %d answers were a plain yes and %d an assumed one, so the test shows little", plain.Load(), assumed.Load())
	}
}
