package health

import (
	"fmt"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
)

func TestStuckUsersAreReportedOncePerNamespace(t *testing.T) {
	var users []surroundings.Object
	for i, user := range [][2]string{{"a", "AclCache is not ready!"}, {"a", "AclCache is not ready!"}, {"b", "Secret not found"}, {"c", ""}} {
		root, err := document.ParseJSON(fmt.Appendf(nil, `{"kind": "KafkaUser", "metadata": {"namespace": %q, "name": "user-%d"},
			"status": {"conditions": [{"type": "NotReady", "status": "True", "message": "java.lang.RuntimeException: %s"}]}}`, user[0], i, user[1]))
		if err != nil {
			t.Fatal(err)
		}
		users = append(users, surroundings.Object{Root: root})
	}
	if got := StuckUsers(users); len(got) != 1 || !strings.Contains(got[0].Message, "a/user-0") {
		t.Errorf("got %v", got)
	}
}
