package e2e

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/cli"
	"github.com/sluice-dev/sluice/mutators"
	"github.com/sluice-dev/sluice/webhook"
)

const (
	sluiceNamespace = "sluice-e2e"
	sluiceName      = "sluice"
	mutatingName    = webhook.MutatingName + "-e2e"
	webhookPort     = 9443
)

// installation returns the arguments of sluice install: the defaults, but limited to the test
// namespaces and with each review logged.
func installation() []string {
	repository, tag := image()
	ports, _ := json.Marshal(identityPorts) //nolint:errchkjson // numbers
	return []string{
		// An empty values file discards earlier values.
		"install", "--namespace", sluiceNamespace, "--name", sluiceName, "--values", "-",
		"--set", "image.repository=" + repository, "--set", "image.tag=" + tag,
		"--set", "replicas=1", "--set", "drain=1s", "--set", "log.level=debug",
		"--set", "webhooks.mutatingName=" + mutatingName, "--set", "webhooks.validatingName=" + sluiceNamespace,
		// Enable mesh identity for pods that request it. The test proxies have no release tag.
		"--set", "settings.identity.ports=" + string(ports), "--set", "settings.identity.assumeProxy=true",
		"--set", fmt.Sprintf("webhooks.namespaceRequirements=[{key: %s, operator: In, values: [%s]}]", halfLabel, with),
	}
}

// installSluice installs Sluice and returns a cleanup function, even after a failure.
func installSluice(ctx context.Context) (remove func(), err error) {
	remove = func() {
		if err := removeSluice(context.Background()); err != nil {
			fmt.Fprintln(os.Stderr, "Sluice is left behind:", err)
		}
	}
	err = testCluster.Get(ctx, client.ObjectKey{Name: webhook.MutatingName}, &admissionregistrationv1.MutatingWebhookConfiguration{})
	if !apierrors.IsNotFound(err) {
		return remove, errors.Join(err, fmt.Errorf("the cluster has a MutatingWebhookConfiguration %s already: "+
			"its Sluice would act in the world without Sluice; remove it first", webhook.MutatingName))
	}
	if _, err := sluice(ctx, installation()...); err != nil {
		return remove, err
	}
	return remove, answering(ctx)
}

// sluice runs the CLI and returns its output.
func sluice(ctx context.Context, arguments ...string) (string, error) {
	var out, complaints bytes.Buffer
	if code := cli.Run(ctx, arguments, strings.NewReader(""), &out, &complaints); code != 0 {
		return "", fmt.Errorf("sluice %s: exit code %d: %s", strings.Join(arguments, " "), code, complaints.String())
	}
	return out.String(), nil
}

// reinstall changes the installation's values during the test.
func reinstall(t *testing.T, values ...string) {
	t.Helper()
	t.Cleanup(func() {
		if err := renew(context.Background()); err != nil {
			t.Error(err)
		}
	})
	if err := renew(t.Context(), values...); err != nil {
		t.Fatal(err)
	}
}

// renew reinstalls Sluice with extra values, and waits until all webhook pods use them.
func renew(ctx context.Context, values ...string) error {
	var before corev1.PodList
	if err := testCluster.List(ctx, &before, client.InNamespace(sluiceNamespace)); err != nil {
		return err
	}
	arguments := installation()
	for _, value := range values {
		arguments = append(arguments, "--set", value)
	}
	if _, err := sluice(ctx, arguments...); err != nil {
		return err
	}
	for i := range before.Items {
		if err := gone(ctx, &before.Items[i]); err != nil {
			return fmt.Errorf("waiting for the end of %s: %w", before.Items[i].Name, err)
		}
	}
	return nil
}

// removeSluice deletes the test installation.
func removeSluice(ctx context.Context) error { return removeInstallation(ctx, installation()...) }

// removeInstallation deletes every object that these arguments install, including those
// that sluice uninstall keeps.
func removeInstallation(ctx context.Context, arguments ...string) error {
	text, err := sluice(ctx, append(arguments, "--dry-run")...)
	if err != nil {
		return err
	}
	decoder := yaml.NewYAMLOrJSONDecoder(strings.NewReader(text), 4096)
	var all []*unstructured.Unstructured
	for {
		object := &unstructured.Unstructured{}
		if err := decoder.Decode(object); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return err
		}
		all = append(all, object)
	}
	var failed []error
	for _, object := range all {
		if object.GetKind() == "EnvoyFilter" {
			failed = append(failed, setUnused(ctx, object))
		}
		failed = append(failed, client.IgnoreNotFound(testCluster.Delete(ctx, object)))
	}
	for _, object := range all {
		failed = append(failed, gone(ctx, object))
	}
	return errors.Join(failed...)
}

// setUnused marks an EnvoyFilter as unused, which the admission policy requires for deletion.
func setUnused(ctx context.Context, filter client.Object) error {
	patch := client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"annotations":{"sluice.dev/unused":"true"}}}`))
	return client.IgnoreNotFound(testCluster.Patch(ctx, filter, patch))
}

// answering waits until the webhook patches new pods.
func answering(ctx context.Context) (err error) {
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "sluice-e2e-probe-", Labels: map[string]string{halfLabel: string(with)}}}
	if err := testCluster.Create(ctx, namespace); err != nil {
		return err
	}
	defer func() {
		ctx := context.WithoutCancel(ctx)
		err = errors.Join(err, testCluster.Delete(ctx, namespace), gone(ctx, namespace))
	}()
	var last error
	err = wait.PollUntilContextTimeout(ctx, time.Second, waitTimeout, true, func(ctx context.Context) (bool, error) {
		pod := zooKeeperPod(namespace.Name)
		if last = testCluster.Create(ctx, pod, client.DryRunAll); last == nil && !touched(pod) {
			last = errors.New("pods are not patched")
		}
		return last == nil, nil
	})
	if err != nil {
		return fmt.Errorf("waiting for Sluice: %w", errors.Join(last, err))
	}
	return nil
}

// zooKeeperPod returns a pod that Sluice patches. It is not meant to run.
func zooKeeperPod(namespace string) *corev1.Pod {
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, GenerateName: "zookeeper-"},
		Spec: corev1.PodSpec{
			Containers:                   []corev1.Container{{Name: "zookeeper", Image: "zookeeper:3.9.5"}},
			AutomountServiceAccountToken: new(false),
		},
	}
}

// touched reports whether the webhook, and not the admission policy, patched a pod.
func touched(pod *corev1.Pod) bool {
	return pod.Annotations[mutators.SummaryAnnotation] != "" && !*pod.Spec.EnableServiceLinks
}

// sluiceLog returns the webhook's log.
func sluiceLog(ctx context.Context) (string, error) {
	var pods corev1.PodList
	if err := testCluster.List(ctx, &pods, client.InNamespace(sluiceNamespace)); err != nil {
		return "", err
	}
	var all strings.Builder
	for i := range pods.Items {
		text, err := logs(ctx, sluiceNamespace, pods.Items[i].Name, sluiceName)
		if err != nil {
			return "", err
		}
		all.WriteString(text)
	}
	return all.String(), nil
}
