package lossfacts_test

import (
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/internal/rules/lossfacts"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/surroundings"
)

func TestTheMessageNamesThreeWorkloadsAndCountsTheRest(t *testing.T) {
	doc := factstest.Read(t, "apiVersion: rbac.authorization.k8s.io/v1\nkind: RoleBinding\nmetadata: {name: writers}")
	home, jobs := facts.HomeOf(surroundings.Object{Root: doc.Root}, "a"), []string{"Job a/b", "Job a/c", "Job a/d", "Job a/e", "Job a/f"}
	for _, test := range []struct {
		named, elsewhere int
		want             string
	}{
		{0, 0, ""},
		{1, 0, "Job a/b loses Read on topic t"},
		{0, 1, "1 workload in another namespace loses Read on topic t"},
		{1, 2, "Job a/b and 2 workloads in other namespaces lose Read on topic t"},
		{3, 0, "Job a/b, Job a/c and Job a/d lose Read on topic t"},
		{5, 4, "Job a/b, Job a/c, Job a/d, 2 more and 4 workloads in other namespaces lose Read on topic t"},
	} {
		loss := &lossfacts.Loss{Home: home, Principal: "User:b", Permissions: "Read on topic t", Workloads: jobs[:test.named], Elsewhere: test.elsewhere}
		found, err := policies.New().JudgeEach(t.Context(), []facts.Instance{loss})
		var got []string
		for _, finding := range found {
			if finding.Rule != lossfacts.Rule || finding.Object != home.Name {
				t.Errorf("got %s on %s", finding.Rule, finding.Object)
			}
			got = append(got, finding.Message)
		}
		if err != nil || strings.Join(got, "\n") != test.want {
			t.Errorf("got %q, %v; want %q", got, err, test.want)
		}
	}
}
