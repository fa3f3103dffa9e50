package apiserver

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/mutators"
)

// Five hundred pods are created while the webhook is killed, upgraded and given invalid settings.
func TestPodsSurviveCombinedFailures(t *testing.T) {
	const ports = "identity: {ports: [9092]}\n"
	values := func(timeout int) map[string]any {
		return map[string]any{
			"settings": map[string]any{"identity": map[string]any{"ports": []any{float64(9092)}}}, "identity": map[string]any{"filters": false},
			"webhooks": map[string]any{"timeoutSeconds": float64(timeout)},
		}
	}
	i := installChart(t, values(2))
	file := filepath.Join(t.TempDir(), "settings.yaml")
	write := func(text string) {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Error(err)
		}
	}
	write(ports)
	namespace := i.namespaceOf(t, map[string]string{"sluice.dev/principal-builder": "enforce"})
	eventually(t, "the policies", func(ctx context.Context) error {
		probe := zookeeperPod(namespace, "probe")
		if err := plane.client.Create(ctx, probe, client.DryRunAll); err != nil || probe.Annotations[mutators.PolicyAnnotation] == "" {
			return fmt.Errorf("none changes pods: %w", err)
		}
		return deniedWith(plane.client.Create(ctx, brokerPod(namespace, "probe"), client.DryRunAll), "Sluice")
	})
	servers := []*served{i.start(t, "--settings", file), i.start(t, "--settings", file)}
	replace := func() {
		for at, old := range servers {
			servers[at] = i.start(t, "--settings", file)
			old.stop()
		}
	}
	eventually(t, "settings for the next start", func(ctx context.Context) error {
		var kept corev1.ConfigMap
		err := plane.client.Get(ctx, types.NamespacedName{Namespace: i.namespace, Name: i.namespace + "-last-settings"}, &kept)
		if err == nil && kept.Data["settings.yaml"] != ports {
			err = errors.New("they are not kept yet")
		}
		return err
	})

	day := &creation{namespace: namespace}
	for _, hour := range []func(){
		func() {
			for _, server := range servers {
				if err := server.process.Process.Kill(); err != nil {
					t.Error(err)
				}
			}
		},
		func() { servers = []*served{i.start(t, "--settings", file), i.start(t, "--settings", file)} },
		func() { i.upgrade(t, values(3)); replace() },
		func() { write(ports + "mode: enforced\n"); replace() },
		func() { write(ports); replace() },
	} {
		day.begin(t.Context(), 100)
		hour()
		day.pods.Wait()
	}
	day.brokers.Wait()
	for _, err := range day.failed {
		t.Error(err)
	}

	var pods corev1.PodList
	if err := plane.client.List(t.Context(), &pods, client.InNamespace(namespace)); err != nil {
		t.Fatal(err)
	}
	if len(pods.Items) != 500 {
		t.Errorf("%d pods were created", len(pods.Items))
	}
	for at := range pods.Items {
		pod := &pods.Items[at]
		switch pod.Spec.Containers[0].Name {
		case "kafka":
			if pod.Annotations[mutators.IdentityAnnotation] == "" {
				t.Errorf("the broker %s was created, without a review of its mesh identity", pod.Name)
			}
		case "zookeeper":
			if *pod.Spec.EnableServiceLinks || env(&pod.Spec.Containers[0], "ZOO_LISTEN_ALLIPS_ENABLED") != "yes" {
				t.Errorf("%s lacks what needs no server", pod.Name)
			}
		}
	}
}

// creation creates pods of three kinds.
type creation struct {
	namespace     string
	count         int
	pods, brokers sync.WaitGroup

	mutex  sync.Mutex
	failed []error
}

// begin creates pods. Of every five, two are ZooKeeper, two are unrelated, and one is a broker that
// is retried until it is admitted.
func (c *creation) begin(ctx context.Context, pods int) {
	places := make(chan struct{}, 8)
	for range pods {
		c.count++
		name, kind := fmt.Sprint("pod-", c.count), c.count%5
		if kind == 0 {
			c.brokers.Go(func() {
				for plane.client.Create(ctx, brokerPod(c.namespace, name)) != nil && ctx.Err() == nil {
					time.Sleep(200 * time.Millisecond)
				}
			})
			continue
		}
		pod := webPod(c.namespace, name)
		if kind > 2 {
			pod = zookeeperPod(c.namespace, name)
		}
		c.pods.Go(func() {
			places <- struct{}{}
			defer func() { <-places }()
			if err := plane.client.Create(ctx, pod); err != nil {
				c.mutex.Lock()
				defer c.mutex.Unlock()
				c.failed = append(c.failed, err)
			}
		})
	}
}
