package rights

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/system/inventory"
)

// partitionNumber is the value of --partition, or empty.
type partitionNumber string

func (n *partitionNumber) Type() string   { return "N" }
func (n *partitionNumber) String() string { return string(*n) }

func (n *partitionNumber) Set(text string) error {
	number, err := strconv.ParseUint(text, 10, 31)
	switch {
	case *n != "":
		return errors.New("specify only one partition")
	case err != nil:
		return errors.New("expected a partition number, such as 0")
	}
	*n = partitionNumber(strconv.FormatUint(number, 10))
	return nil
}

// partitionFlags adds --partition and --partition-acls.
func (r *aclOptions) partitionFlags(command *cobra.Command) {
	command.Flags().Var(&r.partition, "partition", "ask about partition `N` of the topic instead of the whole topic")
	r.partitionACLsFlag(command)
}

// narrow applies --partition to the one topic in needs, and checks the names of partitions.
func (r *aclOptions) narrow(needs []access.Requirement) error {
	if r.partition != "" {
		i := slices.IndexFunc(needs, func(need access.Requirement) bool { return need.Resource == access.Topic })
		switch {
		case i < 0:
			return errors.New("--partition only applies to a topic")
		case needs[i].MeansPartition():
			return errors.New("specify the partition either with --partition or as TOPIC#N, not both")
		}
		needs[i].Name += access.PartitionSeparator + string(r.partition)
	}
	for _, need := range needs {
		switch partition, ok := need.Partition(); {
		case !need.MeansPartition():
		case !ok:
			return fmt.Errorf("%q is no partition; specify the name of one topic and a number without leading zeros, as in orders#3", need.Name)
		case need.Operation&access.PartitionOperations == 0:
			return fmt.Errorf("only read, write and describe apply to a partition; ask about %s on the topic %s", need.Operation, partition.Topic)
		}
	}
	return nil
}

// checkWholeTopics returns an error if a partition is named for a client that cannot be limited to one.
func checkWholeTopics(client *access.Client) error {
	var why string
	names := client.Reads
	switch {
	case client.Setting("clusters") != "":
		names, why = slices.Concat(client.Reads, client.Writes), "MirrorMaker copies all partitions of a topic"
	case client.Setting("config.storage.topic") != "":
		why = "a sink connector subscribes to whole topics"
	case client.Setting("application.id") != "":
		why = "Kafka Streams subscribes to whole topics"
	default:
		return nil
	}
	for _, name := range names {
		if partition, ok := access.ParsePartition(name); ok {
			return fmt.Errorf("%s, so a grant on the partition %s cannot serve it; ask about the topic %s", why, partition, partition.Topic)
		}
	}
	return nil
}

// onlyPartitions describes the partitions that grants allow, for the reason of a denial on the topic.
func onlyPartitions(numbers []int32, support inventory.PartitionSupport) string {
	texts := make([]string, len(numbers))
	for i, number := range numbers {
		texts[i] = strconv.Itoa(int(number))
	}
	text := "only partition " + inventory.Abbreviate(texts)
	if len(numbers) > 1 {
		text = "only partitions " + inventory.Abbreviate(texts)
	}
	if !support.On {
		text += ifPartitionACLs
	}
	return text
}

const ifPartitionACLs = ", if partition ACLs are on"

// qualify adds what partition grants mean for the result of can-i. It returns an error instead of a
// yes that holds only if the brokers have partition ACLs on, or if a consumer opens no fetch session.
func (q *canIOptions) qualify(result *canIResult, all *inventory.Set, index *access.Index, request access.Request, checks []access.Check) error {
	ignored, reads := false, false
	for i, check := range checks {
		because := &result.Because[i]
		switch rests := inventory.RestsOnGrant(check.Requirement, check.Decision); {
		case rests && !all.Partitions.On && result.Answer == yes:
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
		q.selected().WarnOfSupport(all.Partitions)
	}
	if reads && result.Answer == yes {
		return q.qualifyConsumer(result.Principal, request)
	}
	return nil
}

// qualifyConsumer warns of the limits of a Read that rests on a grant. It returns an error for a client
// that is known to lack mesh identity, because the plugin cannot decline its fetch sessions.
func (q *canIOptions) qualifyConsumer(principal string, request access.Request) error {
	const assigns = "with a partition grant, a consumer must use assign(), not subscribe()"
	switch {
	case !q.withoutMesh && (q.as != "" || strings.HasPrefix(principal, "User:spiffe://")):
		q.Warn(errors.New(assigns))
	case request.Client && q.withoutMesh:
		return fmt.Errorf("cannot determine whether %s can consume: only a partition grant allows Read, and it connects without mesh identity, "+
			"so it is denied from its second fetch if it opens a fetch session, which the Java consumer always does; "+
			"use a listener with mesh identity, or grant Read on the topic; to check only the ACLs, use --principal %s", q.as, principal)
	default:
		q.Warn(errors.New(assigns + "; on a listener without mesh identity, it also must not use fetch sessions, which the Java consumer always does"))
	}
	return nil
}
