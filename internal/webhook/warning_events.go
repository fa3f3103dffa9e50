package webhook

import (
	"context"
	"os"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/internal/strs"
)

// The functions in this file record Warning Events about the webhook itself, for cluster
// administrators.

// warnOnCertificateSecret records an Event on the certificate Secret.
func (s *server) warnOnCertificateSecret(reason, message string) {
	kept := s.Certificates.Secret
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: kept.Namespace, Name: kept.Name}}
	s.warn(secret, reason, "LookAfterCertificates", message)
}

// warnOnOwnPod records an Event on the webhook's pod.
func (s *server) warnOnOwnPod(reason, action, message string) {
	name, err := os.Hostname()
	if err != nil || s.Namespace == "" {
		return // running outside the cluster
	}
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: s.Namespace, Name: name}}
	s.warn(pod, reason, action, strs.Truncate(stripControl(message), maxNote))
}

// warnOnSettings records an Event on the settings ConfigMap, where kubectl describe shows it.
// Without a ConfigMap it uses the webhook's pod.
func (s *server) warnOnSettings(ctx context.Context, message string) {
	const reason, action = "SettingsBroken", "ReadSettings"
	message = strings.ReplaceAll(message, "\n", "; ")
	if s.SettingsConfigMap == "" {
		s.warnOnOwnPod(reason, action, message)
		return
	}
	ctx, cancel := context.WithTimeout(ctx, kube.RequestTimeout)
	defer cancel()
	written := &metav1.PartialObjectMetadata{}
	written.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("ConfigMap"))
	at := corev1.ObjectReference{APIVersion: "v1", Kind: "ConfigMap", Namespace: s.Namespace, Name: s.SettingsConfigMap}
	// kubectl describe matches Events by UID. Without one, the Event is still listed in the
	// namespace.
	if err := s.manager.GetAPIReader().Get(ctx, client.ObjectKey{Namespace: at.Namespace, Name: at.Name}, written); err == nil {
		at.UID = written.UID
	}
	s.warn(&at, reason, action, strs.Truncate(stripControl("The settings are invalid and not in use: "+message), maxNote))
}

func (s *server) warn(regarding runtime.Object, reason, action, message string) {
	if s.writes {
		s.manager.GetEventRecorder("sluice").Eventf(regarding, nil, corev1.EventTypeWarning, reason, action, "%s", message)
	}
}
