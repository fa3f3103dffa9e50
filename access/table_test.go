package access_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/access"
)

const (
	rpkHeader = "PRINCIPAL        HOST  RESOURCE-TYPE  RESOURCE-NAME  RESOURCE-PATTERN-TYPE  OPERATION      PERMISSION  ERROR\n"
	rpkRow    = "User:CN=a b,O=c  *     TOPIC          dock.          PREFIXED               ALTER_CONFIGS  DENY        \n"
	jsonRow   = `{"principal": "User:CN=a b,O=c", "host": "*", "resource_type": "TOPIC", "resource_name": "dock.", "%s": "PREFIXED", "operation": "ALTER_CONFIGS", "permission": "DENY"}`
	heading   = "Current ACLs for resource `ResourcePattern(resourceType=TOPIC, name=dock., patternType=PREFIXED)`:\n"
	entryLine = "\t(principal=User:CN=a b,O=c, host=*, operation=ALTER_CONFIGS, permissionType=DENY)\n"
)

func TestReadListOfOtherTools(t *testing.T) {
	for name, text := range map[string]string{
		"rpk":      rpkHeader + rpkRow,
		"rpk JSON": `{"matches":[` + fmt.Sprintf(jsonRow, "resource_pattern_type") + "]}",
		"confluent": "  Principal | Permission | Operation | Resource Type | Resource Name | Pattern Type  \n---+---+---+---+---+---\n" +
			"  User:CN=a b,O=c | DENY | ALTER_CONFIGS | TOPIC | dock. | PREFIXED  \n",
		"confluent JSON":         "[\n" + fmt.Sprintf(jsonRow, "pattern_type") + "]",
		"kafka-security-manager": "KafkaPrincipal,ResourceType,PatternType,ResourceName,Operation,PermissionType,Host\r\n\r\n\"User:CN=a b,O=c\",Topic,PREFIXED,dock.,AlterConfigs,Deny,*\r\n",
		"kafka-acls":             heading + entryLine,
	} {
		for _, mark := range []string{"", "\ufeff"} {
			got, err := access.ReadList("in", mark+text)
			if !access.IsList(mark+text) || err != nil || fmt.Sprint(got) != "[User:CN=a b,O=c may not AlterConfigs topics dock.*]" {
				t.Errorf("%s with the mark %q: got %v, %v", name, mark, got, err)
			}
		}
	}
}

func TestReadListRejectsPartialListings(t *testing.T) {
	for text, want := range map[string]string{
		heading + entryLine + heading:                       "in:3: a resource has no ACL entries",
		heading + heading + entryLine:                       "in:2: a resource has no ACL entries",
		rpkHeader + rpkRow[:70]:                             "in:2: this row has 5 columns instead of 8",
		rpkHeader + strings.TrimSpace(rpkRow) + "  TIMEOUT": "reported an error for this ACL: TIMEOUT",
		"FILTERS\n=======\n" + rpkHeader + rpkRow:           "has filters or a failed request",
		`{"filters":[{"resource_type":"TOPIC"}]}`:           "has filters or a failed request",
		"[" + fmt.Sprintf(jsonRow, "pattern_type"):          "unexpected end of JSON input",
		"Principal | Permission | Operation | Resource Type | Resource Name\nUser:CN=a | DENY | READ | TOPIC | t\nb | | | |\n": "in:3: unknown ACL resource type",
	} {
		if got, err := access.ReadList("in", text); got != nil || err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, %v; want %s", text, got, err, want)
		}
	}
}
