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
)

// Events about the server itself: what needs a person who looks after it.

// warn leaves an event at the Secret with the certificates.
func warn(m manager.Manager, options *Options, reason, message string) {
	kept := options.Certificates.Secret
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: kept.Namespace, Name: kept.Name}}
	m.GetEventRecorder("sluice").Eventf(secret, nil, corev1.EventTypeWarning, reason, "LookAfterCertificates", "%s", message)
}

// warnAtPod leaves an event at the server's own pod.
func warnAtPod(m manager.Manager, options *Options, reason, action, message string) {
	name, err := os.Hostname()
	if err != nil || options.Namespace == "" {
		return // it runs outside of the cluster
	}
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: options.Namespace, Name: name}}
	m.GetEventRecorder("sluice").Eventf(pod, nil, corev1.EventTypeWarning, reason, action, "%s", cut(clean(message), maxNote))
}

// warnOfSettings leaves an event at the ConfigMap with the settings, where kubectl describe
// shows it to who has written them.
func warnOfSettings(ctx context.Context, m manager.Manager, options *Options, message string) {
	const reason, action = "SettingsBroken", "ReadSettings"
	message = strings.ReplaceAll(message, "\n", "; ")
	if options.SettingsConfigMap == "" {
		warnAtPod(m, options, reason, action, message)
		return
	}
	ctx, cancel := context.WithTimeout(ctx, kube.RequestTimeout)
	defer cancel()
	written := &metav1.PartialObjectMetadata{}
	written.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("ConfigMap"))
	at := corev1.ObjectReference{APIVersion: "v1", Kind: "ConfigMap", Namespace: options.Namespace, Name: options.SettingsConfigMap}
	// kubectl looks for the UID. Without it the event is still one of the namespace.
	if err := m.GetAPIReader().Get(ctx, client.ObjectKey{Namespace: at.Namespace, Name: at.Name}, written); err == nil {
		at.UID = written.UID
	}
	m.GetEventRecorder("sluice").Eventf(&at, nil, corev1.EventTypeWarning, reason, action, "%s",
		cut(clean("These settings are wrong and not in use: "+message), maxNote))
}
