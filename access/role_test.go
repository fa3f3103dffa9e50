package access

import (
	"fmt"
	"strings"
	"testing"
)

func TestRoleRuleBindings(t *testing.T) {
	for _, test := range []struct {
		rule RoleRule
		want string
	}{
		{RoleRule{[]string{"topics"}, []string{"orders", "pay*"}, []string{"read", "alterconfigs"}},
			"[User:a may Read topic orders User:a may AlterConfigs topic orders User:a may Read topics pay* User:a may AlterConfigs topics pay*]"},
		{RoleRule{[]string{"transactionalids"}, nil, []string{"*"}}, "[User:a may All all transactional-ids]"},
		{RoleRule{[]string{"groups"}, []string{"*"}, []string{"read"}}, "[User:a may Read all groups]"},
	} {
		if got, err := test.rule.Bindings("User:a"); err != nil || fmt.Sprint(got) != test.want {
			t.Errorf("got %v, %v, want %s", got, err, test.want)
		}
	}
	if all, err := (RoleRule{[]string{"*"}, nil, []string{"*"}}).Bindings("User:a"); err != nil || len(all) != 6 {
		t.Errorf("wildcard resources: got %v, %v", all, err)
	}
	for _, wrong := range []RoleRule{{[]string{"galaxies"}, nil, []string{"read"}}, {[]string{"topics"}, nil, []string{"fly"}}} {
		if got, err := wrong.Bindings("User:a"); err == nil {
			t.Errorf("%v is %v", wrong, got)
		}
	}
}

func TestRoleNamesAreUnique(t *testing.T) {
	text := Roles(New([]Binding{allow("User:a b", Read, Topic, "t"), allow("User:a/b", Read, Topic, "t"), allow("User:A-B", Read, Topic, "t")}, Config{}).Bindings(), "", "cluster.local")
	for _, name := range []string{"kafka-a-b\n", "kafka-a-b-2\n", "kafka-a-b-3\n"} {
		if strings.Count(text, "  name: "+name) != 1 {
			t.Errorf("want exactly one Role %s in\n%s", name, text)
		}
	}
}
