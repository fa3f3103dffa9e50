package access

import (
	"slices"
	"strings"
	"testing"
)

func TestReadListFormats(t *testing.T) {
	want := []Binding{
		allow("User:CN=checkout,O=Shop", Read, Topic, "orders"),
		allow("User:alice", DescribeConfigs, Topic, "orders").denied().from("10.0.0.1"),
		allow("User:alice", Write, TransactionalID, "pay").prefixed(),
	}
	for name, text := range map[string]string{
		"current format": "Current ACLs for resource `ResourcePattern(resourceType=TOPIC, name=orders, patternType=LITERAL)`: \n" +
			" \t(principal=User:CN=checkout,O=Shop, host=*, operation=READ, permissionType=ALLOW)\n" +
			"\t(principal=User:alice, host=10.0.0.1, operation=DESCRIBE_CONFIGS, permissionType=DENY) \n\n" +
			"Current ACLs for resource `ResourcePattern(resourceType=TRANSACTIONAL_ID, name=pay, patternType=PREFIXED)`: \r\n" +
			" \t(principal=User:alice, host=*, operation=WRITE, permissionType=ALLOW) \r\n",
		"old format": "Current ACLs for resource `Topic:LITERAL:orders`: \n" +
			" \tUser:CN=checkout,O=Shop has Allow permission for operations: Read from hosts: *\n" +
			"\tUser:alice has Deny permission for operations: DescribeConfigs from hosts: 10.0.0.1 \n\n" +
			"Current ACLs for resource `TransactionalId:PREFIXED:pay`: \n" +
			" \tUser:alice has Allow permission for operations: Write from hosts: *\n",
	} {
		t.Run(name, func(t *testing.T) {
			if got, err := ReadList("acls", text); err != nil || !slices.Equal(got, want) {
				t.Errorf("got %v, %v", got, err)
			}
			if !IsList(text) {
				t.Error("IsList = false")
			}
		})
	}
	if got, err := ReadList("acls", "Current ACLs for resource `Group:a:b`:\nUser:a has Allow permission for operations: All from hosts: *"); err != nil || got[0].Name != "a:b" {
		t.Errorf("without patterns: got %v, %v", got, err)
	}
}

func TestReadListRejectsInvalidLines(t *testing.T) {
	const topic = "Current ACLs for resource `ResourcePattern(resourceType=TOPIC, name=t, patternType=LITERAL)`:\n"
	const entry = "(principal=User:a, host=*, operation=READ, permissionType=ALLOW)\n"
	for text, want := range map[string]string{
		topic + "Error: no broker\n": `acls:2: "Error: no broker" is not valid kafka-acls.sh`,
		entry:                        "acls:1: ACL entry before the first resource",
		topic + strings.Replace(entry, "READ", "FLY", 1):       `acls:2: unknown Kafka operation "FLY"`,
		topic + strings.Replace(entry, "ALLOW", "AUDIT", 1):    `acls:2: unknown permission type "AUDIT"`,
		topic + strings.Replace(entry, "User:a", "a", 1):       `acls:2: principal "a" has no type`,
		strings.Replace(topic, "TOPIC", "GALAXY", 1) + entry:   `acls:1: unknown ACL resource type "GALAXY"`,
		strings.Replace(topic, "LITERAL", "MATCH", 1) + entry:  `acls:1: unknown pattern type "MATCH"`,
		strings.Replace(topic, "name=t", "name=", 1) + entry:   "acls:2: the resource name is empty",
		"ACLs for principal `User:a`\n" + topic + entry:        "acls:1: this listing covers one principal",
		topic + "    at java.base/java.lang.Thread.run(a:1)\n": "acls:2: ",
	} {
		if _, err := ReadList("acls", text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s\ngot %v, want %s", text, err, want)
		}
	}
	if _, err := ReadList("acls", "ACLs of the cluster\n"+entry); strings.Contains(err.Error(), "\n") {
		t.Errorf("want a single error, got %v", err)
	}
	_, err := ReadList("acls", topic+strings.Repeat("x\n", 100))
	if got := strings.Count(err.Error(), "\n") + 1; got != maxListErrors {
		t.Errorf("got %d errors", got)
	}
}

func FuzzReadList(f *testing.F) {
	f.Add("Current ACLs for resource `ResourcePattern(resourceType=TOPIC, name=t, patternType=LITERAL)`:\n(principal=User:a, host=*, operation=READ, permissionType=ALLOW)\n")
	f.Add("Current ACLs for resource `Group:PREFIXED:g`:\nUser:a has Deny permission for operations: All from hosts: *")
	f.Add("Current ACLs for resource `Topic:t`:\nUser:a has Deny permission for operations: Read from hosts: 10.0.0.1,10.0.0.2")
	f.Fuzz(func(t *testing.T, text string) {
		read, err := ReadList("acls", text)
		if err != nil {
			return
		}
		all := New(read, Config{}).Bindings()
		again, err := ReadList("written", WriteList(all))
		if err != nil || !slices.Equal(again, all) {
			t.Errorf("%q is written as\n%s\nand read as %v, %v", all, WriteList(all), again, err)
		}
	})
}
