package mutators

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// unsupported returns why mesh identity cannot work with this Strimzi version, or may not.
func (s *strimziIdentity) unsupported() *blocker {
	if found := engineUnsupported(s.version.Engine); found != nil {
		return found
	}
	switch support := s.version.IgnorePattern; {
	case !strimzi.ManagesACLs(s.root) || support.Answer == mesh.Yes:
		return nil
	case support.Answer == mesh.No:
		return &blocker{verdict.PrincipalUserOperatorVersion, script.At(support.Node), fmt.Sprintf(
			"the User Operator is older than Strimzi 0.48 (%s), so it deletes the ACLs of service accounts and has no setting to keep them. Upgrade Strimzi first", support.Evidence)}
	default:
		return unknownVersion("the User Operator keeps the ACLs of service accounts only since Strimzi 0.48", support)
	}
}

func engineUnsupported(support strimzi.Support) *blocker {
	switch support.Answer {
	case mesh.Yes:
		return nil
	case mesh.No:
		return &blocker{verdict.PrincipalStrimziVersion, script.At(support.Node), fmt.Sprintf(
			"Strimzi is older than 0.46 (%s), so it drops %s and brokers with mesh identity crash-loop. Stay in plaintext until Strimzi is upgraded", support.Evidence, identity.EngineFactoryProperty)}
	default:
		return unknownVersion("mesh identity needs Strimzi 0.46 or later", support)
	}
}

func isVersionSkip(skip Skip) bool {
	return skip.Reason == verdict.PrincipalStrimziVersion || skip.Reason == verdict.PrincipalUserOperatorVersion || skip.Reason == verdict.PrincipalStrimziUnknown
}

func unknownVersion(need string, support strimzi.Support) *blocker {
	return &blocker{verdict.PrincipalStrimziUnknown, script.At(support.Node), fmt.Sprintf("%s, and the version is unknown: %s. %s", need, support.Evidence, support.Remedy)}
}

// unprotectedACLs returns why the User Operator may delete the ACLs of service accounts if a listener
// is converted now. Strimzi restarts it after the brokers, so on a running cluster the pattern has to
// be applied in an earlier step.
func (s *strimziIdentity) unprotectedACLs() *blocker {
	if !strimzi.ManagesACLs(s.root) || s.ignored.IgnoresServiceAccounts(s.trustDomain) == mesh.Yes {
		return nil
	}
	if found := s.uneditablePattern(); found != nil {
		return found
	}
	if s.onlyNew || s.now == phaseNone && !s.version.Running {
		return nil
	}
	step := fmt.Sprintf("Set the annotation %s to %q and run sluice inject", PhaseAnnotation, phasePlaintext)
	if slices.ContainsFunc(s.root.At("spec", "kafka", "listeners").Items(), strimzi.UsesMeshIdentity) {
		step = "Set it with sluice check --fix" // phase plaintext would roll that listener back
	}
	return &blocker{verdict.PrincipalACLsFirst, script.At(s.root.At("spec", "entityOperator", "userOperator")), fmt.Sprintf(
		"the User Operator would delete the ACLs of service accounts while the brokers restart, because %s does not match them yet. "+
			"%s, apply the resource, wait for the Entity Operator to restart, and write the ACLs; then continue", strimzi.IgnoredUsersVariable, step)}
}

// convertsOnlyNew reports whether there are listeners to convert, and the status of the running cluster
// shows neither their names nor their ports.
func (s *strimziIdentity) convertsOnlyNew(ctx context.Context, review *Review) (some bool) {
	running := s.root.At("status", "listeners").Items()
	if len(running) == 0 {
		live, _ := review.Surroundings.Object(ctx, surroundings.StrimziKafka, review.Namespace, s.root.At("metadata", "name").Text())
		running = live.Root.At("status", "listeners").Items()
	}
	for _, listener := range s.listeners() {
		if ports := review.Settings.Identity.Ports; !convertible(listener) || len(ports) > 0 && !slices.Contains(ports, listener.port) {
			continue
		}
		if len(running) == 0 || slices.ContainsFunc(running, func(status *document.Node) bool {
			return status.Get("name").Text() == listener.name || strings.Contains(status.Get("bootstrapServers").Text()+",", fmt.Sprintf(":%d,", listener.port))
		}) {
			return false
		}
		some = true
	}
	return some
}

// uneditablePattern is for a pattern that is not known to match service accounts.
func (s *strimziIdentity) uneditablePattern() *blocker {
	switch near := script.At(s.ignored.Entry); {
	case s.ignored.Unreadable != "":
		return &blocker{verdict.PrincipalACLsUnknown, near, fmt.Sprintf("it is unknown whether %s protects the ACLs of service accounts: %s. %s",
			strimzi.IgnoredUsersVariable, s.ignored.Unreadable, s.ignored.Remedy())}
	case s.ignored.External:
		return &blocker{verdict.PrincipalACLsFirst, near, fmt.Sprintf(
			"%s comes from a ConfigMap and does not match service accounts. Append |%s there and restart the Entity Operator first", strimzi.IgnoredUsersVariable, strimzi.AllServiceAccounts)}
	default:
		return nil
	}
}

// keepACLs keeps the User Operator from deleting the ACLs of service accounts.
func (s *strimziIdentity) keepACLs(review *Review) {
	if !strimzi.ManagesACLs(s.root) || s.ignored.IgnoresServiceAccounts(s.trustDomain) == mesh.Yes {
		return
	}
	if found := s.uneditablePattern(); found != nil {
		review.skipAt(found.why, found.near, found.message)
		return
	}
	message := "the User Operator now leaves the ACLs of service accounts alone; if the converted listener already has clients, start with phase plaintext instead"
	if s.now != phaseNone || s.version.Running {
		message = "the User Operator will leave the ACLs of service accounts alone: apply the resource, and wait for the Entity Operator to restart before you write them"
	}
	container := []string{"template", "userOperatorContainer"}
	operator, entry := s.root.At("spec", "entityOperator"), s.ignored.Entry
	review.change(verdict.PrincipalACLsKept, cmp.Or(entry, operator), operator.PathBelow(s.root, append(slices.Clone(container), "env")...), message, func(e *document.Editor) {
		fresh := mapping("name", strimzi.IgnoredUsersVariable, "value", strimzi.AllServiceAccounts)
		switch env := operator.At(container...).Get("env"); {
		case s.ignored.Pattern != "":
			e.Set(entry, "value", document.NewString(s.ignored.Pattern+"|"+strimzi.AllServiceAccounts))
		case entry != nil:
			e.Set(entry, "value", document.NewString(strimzi.AllServiceAccounts))
		case env != nil && env.Kind == document.Sequence:
			e.Append(env, fresh)
		default:
			s.setBelow(operator, container, "env", document.NewSequence(fresh))
		}
	})
}
