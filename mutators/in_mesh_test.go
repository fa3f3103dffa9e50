package mutators

import "testing"

// A mutator without a scope would never run.
func TestScopesListTheMutatorsOfTheChainInOrder(t *testing.T) {
	chain, scopes := All().(byMeshMode), Scopes()
	if len(chain) != len(scopes) {
		t.Fatalf("%d mutators have %d scopes", len(chain), len(scopes))
	}
	for i, mutator := range chain {
		if scopes[i].Mutator != mutator.Name() {
			t.Errorf("scope %d is for %s, want %s", i, scopes[i].Mutator, mutator.Name())
		}
	}
}
