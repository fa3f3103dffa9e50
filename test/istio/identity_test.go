package istio

import (
	"context"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
)

// filtering is a cluster state whose EnvoyFilters are not visible.
type filtering struct{ injecting }

func (f filtering) Object(ctx context.Context, kind surroundings.Kind, namespace, name string) (surroundings.Object, surroundings.Knowledge) {
	if kind == surroundings.EnvoyFilter {
		return surroundings.Object{}, surroundings.Unknown
	}
	return f.injecting.Object(ctx, kind, namespace, name)
}

// A manifest with mesh identity injected gives the same pod with and without the webhook, and
// Istio's injector keeps the sidecar's secret variable.
func TestAnIdentityInFilesNeedsNoWebhook(t *testing.T) {
	const manifest = `{"apiVersion":"v1","kind":"Pod","metadata":{"name":"kafka-0","namespace":"kafka"},"spec":{"serviceAccountName":"kafka","containers":[
		{"name":"kafka","image":"apache/kafka:4.1.0","env":[{"name":"KAFKA_LISTENERS","value":"PLAINTEXT://:9092"},{"name":"KAFKA_PROCESS_ROLES","value":"broker"}]}]}}`
	s := settings.Default()
	s.Mutators = map[string]settings.Mode{"principal-builder": settings.Enforce}
	s.Identity.Ports, s.Identity.Image, s.Identity.AssumeProxy = []int{9092}, "sluice:1", true
	line := pipeline.New(s, filtering{})
	review := func(pod []byte, request pipeline.Request) ([]byte, string) {
		root, err := document.ParseJSON(pod)
		if err != nil {
			t.Fatal(err)
		}
		request.Root, request.SkipRules = root, true
		result, err := line.Review(t.Context(), request)
		if err != nil {
			t.Fatal(err)
		}
		var changed []string
		for _, change := range result.Verdict.Changes {
			if strings.HasPrefix(string(change.Reason), "principal-builder/") {
				changed = append(changed, string(change.Reason))
			}
		}
		return root.AppendJSON(nil), strings.Join(changed, " ")
	}
	written, changed := review([]byte(manifest), pipeline.Request{Istio: "1.29"})
	if changed == "" {
		t.Fatal("nothing was written")
	}
	for _, options := range []Options{{}, {Native: true}} {
		t.Run(options.String(), func(t *testing.T) {
			injected := inIstio(t, injector(t, options), written)
			pod := podOf(t, injected)
			all := slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers)
			proxies := slices.DeleteFunc(slices.Clone(all), func(c corev1.Container) bool { return c.Name != "istio-proxy" })
			if len(proxies) != 1 || proxies[0].Image == "auto" || len(proxies[0].Ports) == 0 || proxies[0].ImagePullPolicy != corev1.PullIfNotPresent {
				t.Fatalf("containers: %v", names(all))
			}
			secret := slices.IndexFunc(proxies[0].Env, func(v corev1.EnvVar) bool { return v.Name == identity.SecretVariable })
			if secret < 0 || proxies[0].Env[secret].ValueFrom.SecretKeyRef.Name != identity.SecretName {
				t.Errorf("the proxy has no secret: %v", proxies[0].Env)
			}
			if _, changed := review(injected, pipeline.Request{Summarise: true}); changed != "" {
				t.Errorf("the webhook changes %s", changed)
			}
			if _, changed := review(written, pipeline.Request{Summarise: true}); changed != "" {
				t.Errorf("before Istio's it changes %s", changed)
			}
		})
	}
}
