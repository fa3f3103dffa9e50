package aclsource

import (
	"errors"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/document"
)

// This file tells from an object's status whether its controller has applied it. A manifest has no
// status, and counts as applied unless it is paused.

// IsLive reports whether an object comes from a cluster rather than from a manifest.
func IsLive(root *document.Node) bool {
	return len(root.Get("status").Entries()) > 0 || root.At("metadata", "uid").Text() != ""
}

// hasCondition reports whether a condition in the status is True.
func hasCondition(root *document.Node, name string) bool {
	return slices.ContainsFunc(root.At("status", "conditions").Items(), func(condition *document.Node) bool {
		status := condition.Get("status")
		return condition.Get("type").Text() == name && (status.Text() == "True" || status.IsTrue())
	})
}

func isPositive(node *document.Node) bool {
	number, _ := node.Int()
	return number > 0
}

func isZero(node *document.Node) bool {
	number, ok := node.Int()
	return ok && number == 0
}

func isAnnotated(root *document.Node, name string) bool {
	value := root.At("metadata", "annotations", name)
	return value.Text() == "true" || value.IsTrue()
}

// podPending explains why the commands of a container may not have run to their end, or returns nil.
func podPending(root, container *document.Node) error {
	spec, status := root.Get("spec"), root.Get("status")
	switch kind := root.Get("kind").Text(); {
	case hasCondition(root, "Complete"), kind == "Job" && isPositive(status.Get("succeeded")), status.Get("phase").Text() == "Succeeded",
		status.Get("lastSuccessfulTime") != nil && !spec.Get("suspend").IsTrue(), hasSucceeded(status, container):
		return nil
	case hasCondition(root, "Failed"), status.Get("phase").Text() == "Failed":
		return errors.New("it has failed, so its commands may not have run")
	case spec.Get("suspend").IsTrue(), isZero(spec.Get("parallelism")), isZero(spec.Get("replicas")):
		return errors.New("it is suspended or scaled to zero, so its commands may not have run")
	case IsLive(root) && !isPositive(status.Get("readyReplicas")) && !isPositive(status.Get("numberReady")):
		return errors.New("it has not completed, so its commands may not have run")
	default:
		return nil
	}
}

func hasSucceeded(status, container *document.Node) bool {
	return slices.ContainsFunc(slices.Concat(status.Get("initContainerStatuses").Items(), status.Get("containerStatuses").Items()), func(one *document.Node) bool {
		return one.Get("name").Text() == container.Get("name").Text() && isZero(one.At("state", "terminated", "exitCode"))
	})
}

var errDeleting = errors.New("it is being deleted")

// StrimziPending explains why the User Operator may not have applied a KafkaUser, or returns nil.
func StrimziPending(root *document.Node) error {
	const pause = "strimzi.io/pause-reconciliation"
	generation, versioned := root.At("metadata", "generation").Int()
	observed, reported := root.At("status", "observedGeneration").Int()
	switch {
	case isAnnotated(root, pause):
		return fmt.Errorf("it has the annotation %s, so the brokers may have its earlier ACLs", pause)
	case root.At("metadata", "deletionTimestamp").Text() != "":
		return errDeleting
	case IsLive(root) && !hasCondition(root, "Ready"):
		return errors.New("it is not Ready, so the brokers may have its earlier ACLs or none")
	case versioned && reported && observed < generation:
		return errors.New("the User Operator has not yet reconciled its latest change")
	default:
		return nil
	}
}

// KoperatorPending explains why Koperator may not have applied a KafkaUser, or returns nil.
func KoperatorPending(root *document.Node) error {
	switch {
	case root.At("metadata", "deletionTimestamp").Text() != "":
		return errDeleting
	case IsLive(root) && root.At("status", "state").Text() != "created":
		return errors.New("its status.state is not created, so Koperator may not have added its ACLs")
	default:
		return nil
	}
}

func crossplanePending(root *document.Node) error {
	policies := root.At("spec", "managementPolicies")
	creates := policies == nil || slices.ContainsFunc(policies.Items(), func(policy *document.Node) bool { return policy.Text() == "*" || policy.Text() == "Create" })
	switch {
	case isAnnotated(root, "crossplane.io/paused"):
		return errors.New("it has the annotation crossplane.io/paused")
	case root.At("metadata", "deletionTimestamp").Text() != "":
		return errDeleting
	case IsLive(root) && (!hasCondition(root, "Ready") || !hasCondition(root, "Synced")):
		return errors.New("it is not Ready and Synced")
	case !IsLive(root) && !creates:
		return errors.New("its managementPolicies do not let Crossplane create the ACL")
	default:
		return nil
	}
}
