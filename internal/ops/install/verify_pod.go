package install

import (
	"context"
	"regexp"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// createTestPod creates the test pod as a dry run. The pod starts without resources, and gets those
// that a ResourceQuota or LimitRange asks for when it rejects the pod: the user may not be allowed to
// read either, as the service account of helm test is not.
func createTestPod(ctx context.Context, c client.Client, namespace string, warnings *warningRecorder) (pod *corev1.Pod, err error) {
	const attempts = 5
	amounts := corev1.ResourceList{}
	for range attempts {
		warnings.take()
		pod = testPod(namespace, amounts)
		if err = c.Create(ctx, pod, client.DryRunAll); !apierrors.IsForbidden(err) || !meet(amounts, err.Error()) {
			break
		}
	}
	return pod, err
}

// The messages of the LimitRanger admission plugin.
var (
	limitBound = regexp.MustCompile(`(minimum|maximum) (cpu|memory|ephemeral-storage) usage per (?:Container|Pod) is (\d+(?:\.\d+)?[A-Za-z]*)`)
	limitRatio = regexp.MustCompile(`(cpu|memory|ephemeral-storage) max limit to request ratio`)
)

// meet changes the amounts to what a rejection asks for, and reports whether it changed any. They stay
// as low as possible, to fit a quota that is nearly used up.
func meet(amounts corev1.ResourceList, rejection string) (changed bool) {
	raise := func(name string, least resource.Quantity) {
		if now, ok := amounts[corev1.ResourceName(name)]; !ok || now.Cmp(least) < 0 {
			amounts[corev1.ResourceName(name)], changed = least, true
		}
	}
	if _, missing, ok := strings.Cut(rejection, "must specify "); ok {
		for _, name := range []string{"cpu", "memory"} {
			if strings.Contains(missing, name) {
				raise(name, resource.Quantity{})
			}
		}
	}
	for _, match := range limitBound.FindAllStringSubmatch(rejection, -1) {
		if least, err := resource.ParseQuantity(match[3]); err == nil && match[1] == "minimum" {
			raise(match[2], least)
		} else {
			raise(match[2], resource.Quantity{})
		}
	}
	for _, match := range limitRatio.FindAllStringSubmatch(rejection, -1) {
		// A ratio needs amounts above zero.
		if match[1] == "cpu" {
			raise(match[1], resource.MustParse("1m"))
		} else {
			raise(match[1], resource.MustParse("64Mi"))
		}
	}
	return changed
}

// testPod returns a pod that triggers a change or warning in every Sluice installation and meets
// the restricted Pod Security level. It names no UID, which OpenShift assigns. Its image is never
// pulled.
func testPod(namespace string, amounts corev1.ResourceList) *corev1.Pod {
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, GenerateName: "sluice-verify-"},
		Spec: corev1.PodSpec{
			SecurityContext: &corev1.PodSecurityContext{
				RunAsNonRoot: new(true), SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
			},
			Containers: []corev1.Container{{
				Name: "zookeeper", Image: "zookeeper:3.9",
				// A heap that fits any memory limit, so that no rule objects to the two.
				Env:             []corev1.EnvVar{{Name: "JVMFLAGS", Value: "-Xmx16m"}},
				Resources:       corev1.ResourceRequirements{Requests: amounts.DeepCopy(), Limits: amounts.DeepCopy()},
				SecurityContext: &corev1.SecurityContext{AllowPrivilegeEscalation: new(false), Capabilities: &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}}},
			}},
		},
	}
}
