package objectref

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"

	"github.com/sluice-dev/sluice/verdict"
)

// Scope returns the objects that may complete a partly typed argument.
func Scope(typed, namespace string) Ref {
	qualifier, _, qualified := strings.Cut(typed, "/")
	r, err := Parse(qualifier+"/-", namespace)
	if !qualified || err != nil {
		return Ref{Namespace: namespace}
	}
	r.Name = ""
	return r
}

// Complete returns the sorted arguments for clients that start with typed. They keep its spelling of the kind.
func Complete(typed, namespace string, objects []verdict.Object) (words []string) {
	scope := Scope(typed, namespace)
	for _, object := range objects {
		var word string
		own, wanted := To(object), scope
		if wanted.Kind == "" {
			wanted.Kind = own.Kind
		}
		switch {
		case !own.IsClient() || own.Name == "" || !wanted.Matches(object):
			continue
		case scope.qualifier != "":
			word = scope.qualifier + "/" + own.Name
		case own.IsAccount() && !strings.HasPrefix(typed, "se"):
			word = "sa/" + own.Name
		default:
			word = own.String()
		}
		if strings.HasPrefix(word, typed) {
			words = append(words, word)
		}
	}
	slices.Sort(words)
	return slices.Compact(words)
}

// listed holds the kinds that List reads. Those that controllers create in bulk are read only on request.
var listed = []struct {
	apiVersion, kind string
	onRequest        bool
}{
	{"v1", "ServiceAccount", false}, {"v1", "Pod", true},
	{"apps/v1", "Deployment", false}, {"apps/v1", "StatefulSet", false}, {"apps/v1", "DaemonSet", false}, {"apps/v1", "ReplicaSet", true},
	{"batch/v1", "Job", true}, {"batch/v1", "CronJob", true},
}

// List returns the workloads and service accounts of a scope with a namespace. It leaves out the kinds
// that it cannot read before ctx is done.
func List(ctx context.Context, config *rest.Config, scope Ref) []verdict.Object {
	client, err := discovery.NewDiscoveryClientForConfig(config)
	if err != nil {
		return nil
	}
	found := make([][]verdict.Object, len(listed))
	var group sync.WaitGroup
	for i, one := range listed {
		kind := strings.ToLower(one.kind)
		if scope.Kind != kind && (scope.Kind != "" || one.onRequest) {
			continue
		}
		root := "/apis"
		if one.apiVersion == "v1" {
			root = "/api"
		}
		group.Go(func() {
			raw, err := client.RESTClient().Get().AbsPath(root, one.apiVersion).Namespace(scope.Namespace).Resource(kind+"s").
				SetHeader("Accept", "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json").DoRaw(ctx)
			var list metav1.PartialObjectMetadataList
			if err != nil || json.Unmarshal(raw, &list) != nil {
				return
			}
			for j := range list.Items {
				found[i] = append(found[i], verdict.Object{APIVersion: one.apiVersion, Kind: one.kind, Namespace: scope.Namespace, Name: list.Items[j].Name})
			}
		})
	}
	group.Wait()
	return slices.Concat(found...)
}
