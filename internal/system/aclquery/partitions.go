package aclquery

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/internal/system/inventory"
)

// onlyPartitions describes the partitions that grants allow, for the reason of a denial on the topic.
func onlyPartitions(numbers []int32, support inventory.PartitionSupport) string {
	texts := strs.Of(numbers, func(number int32) string { return strconv.Itoa(int(number)) })
	text := "only partition " + strs.Abbreviate(texts)
	if len(numbers) > 1 {
		text = "only partitions " + strs.Abbreviate(texts)
	}
	if !support.On {
		text += ifPartitionACLs
	}
	return text
}

const ifPartitionACLs = ", if partition ACLs are on"

// qualify adds what partition grants mean for the result of can-i. It returns an error instead of a
// Yes that holds only if the brokers have partition ACLs on, or if a consumer opens no fetch session.
func (q *Question) qualify(result *Result, all *inventory.Set, index *access.Index, request access.Request, checks []access.Check) error {
	ignored, reads := false, false
	for i, check := range checks {
		because := &result.Because[i]
		switch rests := inventory.RestsOnGrant(check.Requirement, check.Decision); {
		case rests && !all.Partitions.On && result.Answer == Yes:
			return fmt.Errorf("only a grant on %s allows %s, and Sluice %w", check.Pattern, check.Operation, all.Partitions.Doubt())
		case rests && !all.Partitions.On:
			because.Reason += ifPartitionACLs
		case rests:
			reads = reads || check.Operation == access.Read
		case check.Allowed:
		case all.Partitions.Off:
			if check.By == nil && all.HasGrantFor(check.Requirement, result.Principal) {
				because.Reason, ignored = "only a partition grant, and partition ACLs are off", true
			}
		default:
			if because.Partitions = index.GrantedPartitions(check.Requirement)(result.Principal); because.Partitions != nil {
				because.Reason = onlyPartitions(because.Partitions, all.Partitions)
			}
		}
	}
	if ignored {
		q.WarnOfSupport(all.Partitions)
	}
	if reads && result.Answer == Yes {
		return q.qualifyConsumer(result.Principal, request)
	}
	return nil
}

// qualifyConsumer warns of the limits of a Read that rests on a grant. It returns an error for a client
// that is known to lack mesh identity, because the plugin cannot decline its fetch sessions.
func (q *Question) qualifyConsumer(principal string, request access.Request) error {
	const assigns = "with a partition grant, a consumer must use assign(), not subscribe()"
	switch {
	case !q.withoutMesh && (q.As != "" || strings.HasPrefix(principal, "User:spiffe://")):
		q.Notify(errors.New(assigns))
	case request.Client && q.withoutMesh:
		return fmt.Errorf("cannot determine whether %s can consume: only a partition grant allows Read, and it connects without mesh identity, "+
			"so it is denied from its second fetch if it opens a fetch session, which the Java consumer always does; "+
			"use a listener with mesh identity, or grant Read on the topic; to check only the ACLs, use --principal %s", q.As, principal)
	default:
		q.Notify(errors.New(assigns + "; on a listener without mesh identity, it also must not use fetch sessions, which the Java consumer always does"))
	}
	return nil
}
