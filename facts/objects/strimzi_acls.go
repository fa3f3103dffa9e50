package objects

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// The kinds of aclRisk.
const (
	riskPattern  = "pattern"
	riskCertain  = "certain"
	riskPossible = "possible"
)

// aclRisk is why a User Operator deletes the ACLs of service accounts, or may. The zero value is no risk.
type aclRisk struct{ kind, detail, remedy string }

const (
	applyPatternFirst = "Apply the pattern before you change a listener, and wait for the Entity Operator to restart. Then write the ACLs, including any that were deleted."
	upgradeStrimzi    = "Upgrade Strimzi to 0.48 or later with " + strimzi.IgnoredUsersVariable + " set to " + strimzi.AllServiceAccounts +
		", or remove spec.entityOperator.userOperator if no KafkaUser needs it. Then write the ACLs again."
)

// serviceAccounts returns the SPIFFE IDs that are super users of the cluster, or that a Job gives an ACL in it.
func (k *kafkaResource) serviceAccounts(ctx context.Context, state surroundings.Surroundings) (ids []string) {
	for _, user := range k.Root.At("spec", "kafka", "authorization", "superUsers").Items() {
		if strings.HasPrefix(user.Text(), "spiffe://") {
			ids = append(ids, user.Text())
		}
	}
	for _, grant := range pods.Grants(ctx, k.Name.Namespace, state) {
		id, isUser := strings.CutPrefix(grant.Principal.Text, "User:")
		if isUser && strings.HasPrefix(id, "spiffe://") && strings.HasPrefix(grant.Bootstrap, k.Name.Name+"-kafka-") {
			ids = append(ids, id)
		}
	}
	return ids
}

// aclRisk also covers a cluster that is about to get mesh identity, because ACLs are written before that.
func (k *kafkaResource) aclRisk(accounts []string, ignored strimzi.IgnoredUsers) aclRisk {
	inUse := len(accounts) > 0 || slices.ContainsFunc(k.listeners(), strimzi.UsesMeshIdentity)
	if !strimzi.ManagesACLs(k.Root) || !inUse && !k.plansIdentity() {
		return aclRisk{}
	}
	support := k.version.IgnorePattern
	if support.Answer == mesh.No {
		risk := aclRisk{riskPossible, fmt.Sprintf("the User Operator is older than Strimzi 0.48 (%s): it deletes the ACLs of service accounts, even if %s is set",
			support.Evidence, strimzi.IgnoredUsersVariable), upgradeStrimzi}
		if inUse {
			risk.kind = riskCertain
		}
		return risk
	}
	answer, whose := k.ignores(accounts, ignored)
	switch {
	case answer == mesh.No:
		return k.unmatched(whose, ignored, inUse)
	case answer == mesh.Unknown:
		return aclRisk{riskPossible, fmt.Sprintf("it is unknown whether %s protects the ACLs of service accounts: %s", strimzi.IgnoredUsersVariable, ignored.Unreadable), ignored.Remedy()}
	case support.Answer == mesh.Unknown:
		return aclRisk{riskPossible, "a User Operator older than Strimzi 0.48 deletes the ACLs of service accounts, and the version is unknown: " + support.Evidence, support.Remedy}
	case k.phase != "" && pending(ignored.Entry.Get("value")):
		return aclRisk{riskPossible, fmt.Sprintf("the User Operator deletes the ACLs of service accounts until %s matches them, and this file does not set that yet", strimzi.IgnoredUsersVariable),
			"Run sluice inject, which sets it. " + applyPatternFirst}
	default:
		return aclRisk{}
	}
}

// tokenRisk is never certain, because the clients of a listener for tokens may need no ACLs.
func (k *kafkaResource) tokenRisk(ignored strimzi.IgnoredUsers) aclRisk {
	if !strimzi.ManagesACLs(k.Root) || !slices.ContainsFunc(k.listeners(), func(l *document.Node) bool { return strimzi.ReadListener(k.Root, l).Tokens != nil }) {
		return aclRisk{}
	}
	const deletes = "the User Operator deletes the ACLs of service account tokens"
	remedy := "Make " + strimzi.IgnoredUsersVariable + " match " + strimzi.AllTokens + " in spec.entityOperator.template.userOperatorContainer.env, and wait for the Entity Operator to restart. Then write the ACLs."
	switch support, answer := k.version.IgnorePattern, ignored.IgnoresTokens(); {
	case support.Answer == mesh.No:
		return aclRisk{riskPossible, fmt.Sprintf("%s, because it is older than Strimzi 0.48 (%s)", deletes, support.Evidence), "Upgrade Strimzi. " + remedy}
	case answer == mesh.No:
		return aclRisk{riskPossible, fmt.Sprintf("%s: %s does not match all of them", deletes, strimzi.IgnoredUsersVariable), remedy}
	case answer == mesh.Unknown:
		return aclRisk{riskPossible, fmt.Sprintf("it is unknown whether %s: %s", deletes, ignored.Unreadable), remedy}
	case support.Answer == mesh.Unknown:
		return aclRisk{riskPossible, fmt.Sprintf("before Strimzi 0.48, %s, and the version is unknown: %s", deletes, support.Evidence), support.Remedy}
	default:
		return aclRisk{}
	}
}

// ignores tests the known service accounts, or any of the trust domain if none is known.
func (k *kafkaResource) ignores(accounts []string, ignored strimzi.IgnoredUsers) (answer mesh.Answer, whose string) {
	for _, account := range accounts {
		if answer := ignored.Ignores(account); answer != mesh.Yes {
			return answer, account
		}
	}
	if len(accounts) > 0 {
		return mesh.Yes, ""
	}
	domain, _, _ := strings.Cut(k.Root.At("spec", "kafka", "config", identity.TrustDomainsProperty).Text(), ",")
	return ignored.IgnoresServiceAccounts(cmp.Or(strings.TrimSpace(domain), k.trustDomain)), "service accounts"
}

func (k *kafkaResource) unmatched(whose string, ignored strimzi.IgnoredUsers, inUse bool) aclRisk {
	risk := aclRisk{riskPattern, fmt.Sprintf("the User Operator deletes the ACLs of %s: %s is not set", whose, strimzi.IgnoredUsersVariable), applyPatternFirst}
	if ignored.Pattern != "" {
		risk.detail = fmt.Sprintf("the User Operator deletes the ACLs of %s: %s only matches %s", whose, strimzi.IgnoredUsersVariable, ignored.Pattern)
	}
	switch {
	case ignored.External:
		risk.kind, risk.remedy = riskCertain, "Append |"+strimzi.AllServiceAccounts+" in the ConfigMap and restart the Entity Operator. Then write the ACLs again."
	case !inUse && k.phase == "":
		risk.kind, risk.remedy = riskPossible, "sluice inject sets it for a new cluster. For a running cluster, start with the annotation "+broker.PhaseAnnotation+": plaintext."
	case (k.phase == "moving" || k.phase == "moved") && !slices.ContainsFunc(k.listeners(), strimzi.UsesMeshIdentity):
		// An automatic fix would let inject convert the listener in the same apply.
		risk.kind, risk.remedy = riskCertain, "Set the annotation "+broker.PhaseAnnotation+" to plaintext and run sluice inject, which sets the pattern. "+risk.remedy
	default:
		risk.remedy = "Make " + strimzi.IgnoredUsersVariable + " match " + strimzi.AllServiceAccounts + " in spec.entityOperator.template.userOperatorContainer.env. " + risk.remedy
	}
	return risk
}

// pending reports whether a mutator wrote a value in memory, so that the file does not have it.
func pending(node *document.Node) bool {
	return node != nil && (!node.Source.Written || node.Source.Replaced)
}
