// Package health finds an installation of Sluice, and decides whether its webhook, its reviewer and its
// Roles controller work. audit, verify and restart all ask here.
package health

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/verdict"
)

// The reason codes of problems, besides those that package verdict exports.
const (
	ACLsDiffer        verdict.Code = "audit/acls-differ"
	ControllerFails   verdict.Code = "audit/controller-fails"
	ControllerUnknown verdict.Code = "audit/controller-unknown"
	ShadowMode        verdict.Code = "audit/shadow-mode"
)

// Problem is something that is wrong with a component, or unknown.
type Problem struct {
	Code     verdict.Code
	Severity verdict.Severity
	Message  string
}

// Report is the state of an installation.
type Report struct {
	Problems []Problem
	// Working has a clause for each Kafka cluster whose ACLs match the Roles.
	Working []string
	// ReviewerReady is true if the reviewer has a ready pod.
	ReviewerReady bool
	// Starting is true if a component is about to give a different answer.
	Starting bool
}

// Failures returns the messages of the problems with the severity error.
func (r *Report) Failures() (messages []string) {
	for _, problem := range r.Problems {
		if problem.Severity == verdict.Error {
			messages = append(messages, problem.Message)
		}
	}
	return messages
}

// checkTimeout bounds all requests of a Check.
const checkTimeout = 3 * kube.RequestTimeout

// checker holds the state of one Check.
type checker struct {
	Report
	reader client.Reader
	now    time.Time
	// settings are those in effect, or nil if they cannot be read.
	settings *settings.Settings
}

// Check returns the state of the installation with the named MutatingWebhookConfiguration. The
// report is empty if Sluice is not installed. Anything that cannot be read is a problem with the
// severity info.
func Check(ctx context.Context, reader client.Reader, configuration string, now time.Time) *Report {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	c := &checker{reader: reader, now: now}
	installation, err := Locate(ctx, reader, configuration)
	if err != nil {
		c.unread(ControllerUnknown, "the state of the webhook's pods and of the Roles controller", "get MutatingWebhookConfiguration "+configuration, err)
	}
	if installation == nil {
		return &c.Report
	}
	key := installation.Key
	if c.settings, err = Settings(ctx, reader, key); err != nil {
		c.unread(verdict.AuditSettingsUnread, "the webhook's mode", "get ConfigMaps in namespace "+key.Namespace, err)
	}
	if installation.HasWebhook() {
		c.checkServer(read(ctx, reader, Webhook(key)))
	}
	if !installation.ReviewerOnly {
		c.checkMode()
	}
	c.checkReviewer(ctx, installation)
	c.checkController(ctx, key)
	return &c.Report
}

func (c *checker) checkServer(w *running) {
	if why := w.unavailable(); why != "" {
		c.add(verdict.AuditServerFails, verdict.Error, "%s", why)
	}
	c.addPodFailures(verdict.AuditServerFails, w)
}

func (c *checker) addPodFailures(code verdict.Code, w *running) {
	for _, why := range w.failures() {
		c.add(code, verdict.Error, "%s", why)
	}
	if w.podsUnread != nil {
		c.unread(code, "the state of the "+w.title+"'s pods", "list pods in namespace "+w.key.Namespace, w.podsUnread)
	}
}

func (c *checker) checkMode() {
	if c.settings == nil {
		return
	}
	shadowed := slices.DeleteFunc(slices.Sorted(maps.Keys(c.settings.Mutators)), func(name string) bool { return c.settings.Mutators[name] != settings.Shadow })
	switch {
	case c.settings.Mode == settings.Shadow:
		c.add(ShadowMode, verdict.Info, "the webhook is in shadow mode: it reports its changes, and only makes those that a mutator's mode or an annotation enforces")
	case c.settings.Mode == settings.Off:
		c.add(ShadowMode, verdict.Info, "the webhook's mode is off: it only makes the changes that a mutator's mode or an annotation enforces")
	case len(shadowed) > 0:
		c.add(ShadowMode, verdict.Info, "these mutators are in shadow mode, and only report their changes: %s", strings.Join(shadowed, ", "))
	}
}

// add records a problem. Its text may come from Kafka or from a Role, so it is reduced to one printable line.
func (c *checker) add(code verdict.Code, severity verdict.Severity, format string, arguments ...any) {
	c.Problems = append(c.Problems, Problem{code, severity, strs.Printable(fmt.Sprintf(format, arguments...), ' ')})
}

func (c *checker) unread(code verdict.Code, subject, permission string, err error) {
	c.add(code, verdict.Info, "%s is unknown; it needs permission to %s (%v)", subject, permission, err)
}
