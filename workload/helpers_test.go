package workload_test

import (
	"context"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// reporter is the subset of testing.TB and rapid.T that the helpers use.
type reporter interface {
	Helper()
	Fatal(args ...any)
	Fatalf(format string, args ...any)
}

// recognize recognizes an object without any cluster state.
func recognize(root *document.Node) *workload.Workload {
	return workload.Recognise(context.Background(), root, "", surroundings.None{})
}

// pod parses a pod from its spec.
func pod(t reporter, spec string) *document.Node {
	t.Helper()
	return documenttest.Parse(t, "{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: "+spec+"}")
}

// process recognizes a pod's only process.
func process(t reporter, spec string) *workload.Process {
	t.Helper()
	found := recognize(pod(t, spec))
	if found == nil {
		t.Fatal("not recognized")
	}
	if len(found.Processes) != 1 {
		t.Fatalf("%d processes, want 1", len(found.Processes))
	}
	return found.Processes[0]
}
