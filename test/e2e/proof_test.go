package e2e

import (
	"flag"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"testing"
)

var proofFile = flag.String("proof", "", "`file` to write what was seen into, once all claims hold")

// claims collects the claims of this run.
var claims []*claim

// A subject groups claims. The results page is sorted by subject.
type subject string

const (
	quorums    subject = "quorum"
	start      subject = "start"
	shutdown   subject = "shutdown"
	settings   subject = "settings"
	injector   subject = "injector"
	outage     subject = "outage"
	identities subject = "identity"
	companions subject = "companions"
	zones      subject = "zones"
)

var subjects = []subject{quorums, start, shutdown, settings, injector, outage, identities, companions, zones}

// A claim is one documented behavior, tested without and with Sluice.
type claim struct {
	subject subject
	title   string
	// test and file are where the claim is tested.
	test, file string
	// seen describes the outcome of each half.
	seen map[half]string
	// with lists the component versions that were tested.
	with []string
}

// prove starts a claim.
func prove(t *testing.T, about subject, title string) *claim {
	t.Helper()
	_, file, _, _ := runtime.Caller(1)
	c := &claim{subject: about, title: title, test: t.Name(), file: filepath.Base(file), seen: map[half]string{}}
	claims = append(claims, c)
	return c
}

// ran records a tested component, such as "Kafka 4.3.1".
func (c *claim) ran(part string) {
	if !slices.Contains(c.with, part) {
		c.with = append(c.with, part)
	}
}

// half runs one half of the claim in its own namespace, and records saw if it passes. With -short
// the half without Sluice is skipped, because no change to Sluice affects it, unless
// SLUICE_BOTH_HALVES=yes.
func (c *claim) half(t *testing.T, h half, saw string, test func(t *testing.T, namespace string)) {
	t.Helper()
	if testing.Short() && h == without && os.Getenv("SLUICE_BOTH_HALVES") == "" {
		return
	}
	if t.Run(string(h)+" Sluice", func(t *testing.T) { test(t, newNamespace(t, h)) }) {
		c.saw(h, saw)
	}
}

// saw records the outcome of one half, ignoring duplicates.
func (c *claim) saw(h half, saw string) {
	if before, ok := c.seen[h]; ok && before != saw {
		saw = before + "; " + saw
	}
	c.seen[h] = saw
}
