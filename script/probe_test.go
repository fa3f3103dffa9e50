package script_test

import (
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/script"
)

func TestNeeded(t *testing.T) {
	tests := []struct{ name, command, want string }{
		{"nothing", `[]`, ""},
		{"a program", `[zkServer.sh, status]`, "zkServer.sh status"},
		{"a program in a wrapper", `[timeout, -s, KILL, "5", env, A=b, zkServer.sh, status]`, "zkServer.sh status"},
		{"a file that a shell runs", `[bash, -e, /scripts/ready.sh]`, "/scripts/ready.sh"},
		{"a pipeline", `[sh, -c, "echo srvr | nc -w 2 localhost 2181 | grep Mode"]`, "echo srvr | nc -w 2 localhost 2181 | grep Mode"},
		{"a pipeline in a wrapper", `[sh, -c, "echo srvr | timeout 2 nc localhost 2181 |& grep 'Mode'"]`, "echo srvr | nc localhost 2181 | grep Mode"},
		{"a here-string", `[bash, -c, 'nc localhost 2181 <<< "srvr" | grep Mode']`, "nc localhost 2181 srvr | grep Mode"},
		{"two commands joined by &&", `[sh, -ec, "a b && c >/dev/null 2>&1"]`, "a b; c"},
		{"a command with || exit 1", `[sh, -c, "a || exit 1"]`, "a"},
		{"or false", `[sh, -c, "a || false"]`, "a"},
		{"or success", `[sh, -c, "a || exit 0"]`, ""},
		{"two alternatives", `[sh, -c, "a || b"]`, ""},
		{"a shell in a shell", `[sh, -c, "exec bash -c 'a | b'"]`, "a | b"},
		{"too many shells", `[sh, -c, "sh -c \"sh -c 'sh -c a'\""]`, ""},
		{"variables", `[sh, -c, "a --port=$PORT \"${HOST}x\" $(b)"]`, "a --port=$ $x $"},
		{"failure", `[sh, -c, "! a"]`, ""},
		{"a failure in a pipeline", `[sh, -c, "a | { ! b; }"]`, ""},
		{"in the background", `[sh, -c, "a &"]`, ""},
		{"several statements", `[sh, -c, "a; b"]`, ""},
		{"a branch", `[sh, -c, "if a; then b; fi"]`, ""},
		{"a pipeline with a list", `[sh, -c, "a | (b && c)"]`, ""},
		{"no script", `[sh, -c]`, ""},
		{"a script with a syntax error", `[sh, -c, "a | ("]`, ""},
		{"a wrapper alone", `[exec]`, ""},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			var all []string
			for doc, err := range document.Read(document.NewFile("probe.yaml", []byte("command: "+test.command))) {
				if err != nil {
					t.Fatal(err)
				}
				for _, pipeline := range script.Needed(doc.Root) {
					var programs []string
					for _, words := range pipeline {
						programs = append(programs, strings.Join(words, " "))
					}
					all = append(all, strings.Join(programs, " | "))
				}
			}
			if got := strings.Join(all, "; "); got != test.want {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}
