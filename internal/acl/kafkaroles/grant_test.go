package kafkaroles

import (
	"slices"
	"strings"
	"testing"

	"mvdan.cc/sh/v3/shell"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/document"
)

func TestControllerReadsAGrantAsExactlyItsNeeds(t *testing.T) {
	target := Target{Namespace: "123", Name: "on", Names: []string{"on", "off"}, Account: func(namespace, name string) string { return "User:" + namespace + "/" + name }}
	for _, name := range []string{"orders", "true", "-1", `a", "b`, "$(x) 'y'", "é\u2028\\n", "a: b #c"} {
		for principal, subject := range map[string]access.RoleSubject{
			"User:no/1e3": {Kind: "ServiceAccount", Namespace: "no", Name: "1e3"}, "User:" + name: {Kind: "User", Name: "User:" + name},
		} {
			need := access.Requirement{Operation: access.Read, Pattern: access.Pattern{Resource: access.Group, Name: name, Prefixed: true}}
			grant := Grant{Namespace: target.Namespace, Cluster: target.Name, Subject: subject, Needs: []access.Requirement{need}}
			manifest, err := grant.Manifest()
			if err != nil {
				t.Fatal(err)
			}
			var objects Objects
			for doc, err := range document.ReadObjects(document.NewFile("grant.yaml", []byte(manifest)), nil) {
				if err != nil {
					t.Fatalf("%v in\n%s", err, manifest)
				}
				objects.Add(doc, doc.Root, "")
			}
			want := []access.Binding{{Pattern: need.Pattern, Principal: principal, Host: access.Anywhere, Operation: access.Read}}
			other := target
			other.Name = "off"
			if got := objects.Resolve(target).ACLs(); !slices.Equal(got, want) || len(objects.Resolve(other).ACLs()) > 0 {
				t.Errorf("got %v, want %v on one cluster, from\n%s", got, want, manifest)
			}
			command, _, _ := strings.Cut(grant.Command(""), " | kubectl")
			words, err := shell.Fields(command, nil)
			if err != nil || !slices.Contains(words, name+"*") && !slices.Contains(words, "group/"+name+"*") {
				t.Errorf("a shell reads %s as %q, %v", command, words, err)
			}
		}
	}
}

func TestGrantsWithSimilarNamesDoNotReplaceEachOther(t *testing.T) {
	seen := map[string]bool{}
	for _, topic := range []string{"a.b", "a_b", "A-b", strings.Repeat("a", 200), strings.Repeat("a", 201)} {
		for _, namespace := range []string{"shop", "mail"} {
			grant := Grant{
				Subject: access.RoleSubject{Kind: "ServiceAccount", Namespace: namespace, Name: "app"},
				Needs:   []access.Requirement{{Operation: access.Write, Pattern: access.Pattern{Resource: access.Topic, Name: topic}}},
			}
			manifest, err := grant.Manifest()
			if err != nil {
				t.Fatal(err)
			}
			metadata := strings.Split(manifest, "\n")[2]
			if seen[metadata] {
				t.Errorf("%s is used twice", metadata)
			}
			seen[metadata] = true
		}
	}
}
