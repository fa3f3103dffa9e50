package access

import (
	"slices"
	"testing"
)

func TestParseNames(t *testing.T) {
	for _, text := range []string{"AlterConfigs", "ALTER_CONFIGS", "alter-configs", "alterconfigs"} {
		if got, err := OperationNamed(text); err != nil || got != AlterConfigs {
			t.Errorf("%s is %s, %v", text, got, err)
		}
	}
	for _, text := range []string{"TransactionalId", "TRANSACTIONAL_ID", "transactional-id"} {
		if got, err := ResourceNamed(text); err != nil || got != TransactionalID {
			t.Errorf("%s is %s, %v", text, got, err)
		}
	}
	if _, err := OperationNamed("Any"); err == nil {
		t.Error("Any was accepted as an operation")
	}
	if _, err := ResourceNamed("topics"); err == nil {
		t.Error("topics was accepted as a resource type")
	}
	if got := every.String(); got != "All, Read, Write, Create, Delete, Alter, Describe, ClusterAction, DescribeConfigs, AlterConfigs, IdempotentWrite, CreateTokens, DescribeTokens, TwoPhaseCommit" {
		t.Error(got)
	}
	if got := slices.Collect(Resources()); !slices.Equal(got, []Resource{Topic, Group, Cluster, TransactionalID, DelegationToken, User}) {
		t.Error(got)
	}
}
