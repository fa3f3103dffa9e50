package rbacsync

import (
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/meshid/satoken"
)

func TestTokensAreOnlyGrantedToOnRequest(t *testing.T) {
	const mesh, token = "bus/app may Read topic a", "system:serviceaccount:bus:app may Read topic a"
	w := newWorld(t, "")
	w.grant("bus", "a", "read", app)
	w.round(false, mesh, "a Applied")
	w.r.cluster.Identity = satoken.Both
	w.round(false, mesh+", "+token, "a Applied")
	if visible := w.teams["bus"].ACLs; len(visible) != 2 {
		t.Errorf("the team sees %v", visible)
	}
	w.r.cluster.Identity = satoken.Token
	w.round(false, token, "a Applied")
}

func TestAControllerWithATokenNeedsNoTrustDomain(t *testing.T) {
	w := newWorld(t, "")
	w.r.options.TrustDomain, w.r.options.Namespace, w.r.options.Account = "", "sluice", "sync"
	w.r.cluster.Identity, w.r.cluster.TokenFile, w.ownClusterRight = satoken.Token, "token", access.Alter
	w.grant("bus", "a", "read", app)
	// Its access comes from an ACL for another name, so the brokers rewrite the subjects of tokens.
	if w.round(true, "", "a NotApplied"); !strings.Contains(w.status.Error, "do not know the controller as User:system:serviceaccount:sluice:sync") {
		t.Errorf("the error is %s", w.status.Error)
	}
	w.acls[access.Binding{Pattern: access.Pattern{Resource: access.Cluster, Name: access.ClusterName}, Principal: satoken.Principal("sluice", "sync"), Host: access.Anywhere, Operation: access.Alter}] = true
	w.round(false, "system:serviceaccount:bus:app may Read topic a, system:serviceaccount:sluice:sync may Alter the cluster", "a Applied")
	if status := w.teams["bus"]; !status.Tokens || status.MeshIdentity {
		t.Errorf("the status is %+v", status)
	}
}
