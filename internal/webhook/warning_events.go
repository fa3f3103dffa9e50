package webhook

import (
	"context"
	"os"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/internal/strs"
)

// The functions in this file record Warning Events about the webhook itself, for cluster
// administrators.

// warnOnCertificateSecret records an Event on the certificate Secret.
func warnOnCertificateSecret(m manager.Manager, options *Options, reason, message string) {
	kept := options.Certificates.Secret
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: kept.Namespace, Name: kept.Name}}
	m.GetEventRecorder("sluice").Eventf(secret, nil, corev1.EventTypeWarning, reason, "LookAfterCertificates", "%s", message)
}

// warnOnOwnPod records an Event on the webhook's pod.
func warnOnOwnPod(m manager.Manager, options *Options, reason, action, message string) {
	name, err := os.Hostname()
	if err != nil || options.Namespace == "" {
		return // running outside the cluster
	}
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: options.Namespace, Name: name}}
	m.GetEventRecorder("sluice").Eventf(pod, nil, corev1.EventTypeWarning, reason, action, "%s", strs.Truncate(stripControl(message), maxNote))
}

// warnOnSettings records an Event on the settings ConfigMap, where kubectl describe shows it.
// Without a ConfigMap it uses the webhook's pod.
func warnOnSettings(ctx context.Context, m manager.Manager, options *Options, message string) {
	const reason, action = "SettingsBroken", "ReadSettings"
	message = strings.ReplaceAll(message, "\n", "; ")
	if options.SettingsConfigMap == "" {
		warnOnOwnPod(m, options, reason, action, message)
		return
	}
	ctx, cancel := context.WithTimeout(ctx, kube.RequestTimeout)
	defer cancel()
	written := &metav1.PartialObjectMetadata{}
	written.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("ConfigMap"))
	at := corev1.ObjectReference{APIVersion: "v1", Kind: "ConfigMap", Namespace: options.Namespace, Name: options.SettingsConfigMap}
	// kubectl describe matches Events by UID. Without one, the Event is still listed in the
	// namespace.
	if err := m.GetAPIReader().Get(ctx, client.ObjectKey{Namespace: at.Namespace, Name: at.Name}, written); err == nil {
		at.UID = written.UID
	}
	m.GetEventRecorder("sluice").Eventf(&at, nil, corev1.EventTypeWarning, reason, action, "%s",
		strs.Truncate(stripControl("The settings are invalid and not in use: "+message), maxNote))
}
