package apiserver

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"testing"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/sluice-dev/sluice/internal/ops/install"
	"github.com/sluice-dev/sluice/webhook"
)

// firstUID and uids are a namespace's openshift.io/sa.scc.uid-range.
const firstUID, uids int64 = 1000680000, 10000

// scc is a stand-in for the fields of a SecurityContextConstraints that concern injected containers.
// Its rules follow pkg/securitycontextconstraints in openshift/apiserver-library-go.
type scc struct {
	name string
	// inRange stands for runAsUser: MustRunAsRange and fsGroup: MustRunAs, and seccomp for
	// seccompProfiles: [runtime/default].
	inRange, seccomp bool
	drop             corev1.Capability
}

var (
	restrictedV2 = scc{name: "restricted-v2", inRange: true, seccomp: true, drop: "ALL"}
	anyUID       = scc{name: "anyuid", drop: "MKNOD"}
)

// assign fills in a pod's defaults, and returns what the SCC forbids.
func (s scc) assign(pod *corev1.Pod) (err error) {
	pod.Spec.SecurityContext = cmp.Or(pod.Spec.SecurityContext, &corev1.PodSecurityContext{})
	shared := pod.Spec.SecurityContext
	if s.seccomp {
		shared.SeccompProfile = cmp.Or(shared.SeccompProfile, &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault})
	}
	if s.inRange {
		if shared.FSGroup = cmp.Or(shared.FSGroup, new(firstUID)); *shared.FSGroup != firstUID {
			err = fmt.Errorf("%d is not an allowed group", *shared.FSGroup)
		}
	}
	for _, list := range [][]corev1.Container{pod.Spec.InitContainers, pod.Spec.Containers} {
		for i := range list {
			list[i].SecurityContext = cmp.Or(list[i].SecurityContext, &corev1.SecurityContext{})
			if forbidden := s.assignContainer(list[i].SecurityContext, shared); forbidden != nil {
				err = errors.Join(err, fmt.Errorf("%s: %w", list[i].Name, forbidden))
			}
		}
	}
	return err
}

func (s scc) assignContainer(own *corev1.SecurityContext, shared *corev1.PodSecurityContext) error {
	if s.inRange && own.RunAsUser == nil && shared.RunAsUser == nil {
		own.RunAsUser = new(firstUID)
	}
	user := *cmp.Or(own.RunAsUser, shared.RunAsUser, new(int64(0)))
	if user > 0 && own.RunAsNonRoot == nil && shared.RunAsNonRoot == nil {
		own.RunAsNonRoot = new(true)
	}
	if own.Capabilities = cmp.Or(own.Capabilities, &corev1.Capabilities{}); !slices.Contains(own.Capabilities.Drop, s.drop) {
		own.Capabilities.Drop = append(own.Capabilities.Drop, s.drop)
	}
	if s.inRange {
		own.AllowPrivilegeEscalation = cmp.Or(own.AllowPrivilegeEscalation, new(false))
	}
	switch profile := cmp.Or(own.SeccompProfile, shared.SeccompProfile); {
	case s.inRange && (user < firstUID || user >= firstUID+uids):
		return fmt.Errorf("runAsUser %d must be in the ranges", user)
	case profile != nil && (!s.seccomp || profile.Type != corev1.SeccompProfileTypeRuntimeDefault):
		return errors.New("seccomp may not be set")
	}
	return nil
}

// Handle mutates a pod.
func (s scc) Handle(_ context.Context, request admission.Request) admission.Response {
	var pod corev1.Pod
	if err := json.Unmarshal(request.Object.Raw, &pod); err != nil {
		return admission.Errored(http.StatusBadRequest, err)
	}
	if err := s.assign(&pod); err != nil {
		return admission.Denied(err.Error())
	}
	if pod.Annotations == nil {
		pod.Annotations = map[string]string{}
	}
	pod.Annotations["openshift.io/scc"] = s.name
	raw, err := json.Marshal(&pod)
	if err != nil {
		return admission.Errored(http.StatusInternalServerError, err)
	}
	return admission.PatchResponseFromRaw(request.Object.Raw, raw)
}

// validate rejects a final pod that the SCC forbids or would still change.
func (s scc) validate(pod *corev1.Pod) error {
	assigned := pod.DeepCopy()
	if err := s.assign(assigned); err != nil {
		return err
	}
	if !equality.Semantic.DeepEqual(pod, assigned) {
		return fmt.Errorf("unable to validate against %s, which would change the pod: %+v", s.name, pod.Spec)
	}
	return nil
}

// enforce mutates a namespace's pods before all other webhooks, and again before those are reinvoked, as
// an admission plugin does.
func (s scc) enforce(t *testing.T, namespace string) {
	t.Helper()
	url, authority := serveTLS(t, &admission.Webhook{Handler: s})
	configuration := webhook.MutatingConfiguration(webhook.Endpoint{URL: url, CABundle: authority})
	configuration.Name, configuration.Webhooks = "0-scc-"+namespace, configuration.Webhooks[:1]
	first := &configuration.Webhooks[0]
	first.MatchConditions, first.TimeoutSeconds = nil, new(gateTimeoutSeconds)
	first.ReinvocationPolicy, first.FailurePolicy = new(admissionregistrationv1.IfNeededReinvocationPolicy), new(admissionregistrationv1.Fail)
	only(first.NamespaceSelector, namespace)
	createForTest(t, configuration)
	eventually(t, "the SCC", func(ctx context.Context) error {
		pod := webPod(namespace, "probe")
		if err := plane.client.Create(ctx, pod, client.DryRunAll); err != nil {
			return err
		}
		return s.validate(pod)
	})
}

// Sluice adds its container when it is reinvoked after Istio, when the SCC no longer fills in anything.
func TestWaitContainerPassesSCCs(t *testing.T) {
	eachSidecar(t, func(t *testing.T, native bool) {
		for _, constraints := range []scc{restrictedV2, anyUID} {
			namespace := waitingNamespaceWith(t, native, func() corev1.Container {
				proxy := proxyOf()
				proxy.SecurityContext.RunAsUser, proxy.SecurityContext.SeccompProfile = new(firstUID+uids-1), nil
				return proxy
			})
			constraints.enforce(t, namespace)
			pod := waitingBroker(namespace)
			pod.Spec.Containers[0].SecurityContext = nil
			if err := plane.client.Create(t.Context(), pod); err != nil {
				t.Fatal(err)
			}
			if err := constraints.validate(pod); err != nil {
				t.Error(err)
			}
			if user := waiter(t, pod, native).SecurityContext.RunAsUser; constraints.inRange && (user == nil || *user != firstUID) {
				t.Errorf("it does not run as the application's user: %v", user)
			}
		}
	})
}

func TestVerifyPassesTheRestrictedSCC(t *testing.T) {
	namespace := verifiedNamespace(t)
	restrictedV2.enforce(t, namespace)
	if verified, err := install.Verify(t.Context(), webhook.Cluster{Kubeconfig: adminConfig(t)}, namespace, 0); err != nil || verified.Summary == "" {
		t.Errorf("%+v, %v", verified, err)
	}
}
