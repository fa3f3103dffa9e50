package aclsource_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/acl/aclsource"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/surroundings/surroundingstest"
)

func read(t *testing.T, manifest, state string) *aclsource.Source {
	t.Helper()
	return aclsource.Read(t.Context(), facts.HomeOf(surroundings.Object{Root: documenttest.Parse(t, manifest)}, "port"), surroundingstest.Files(t, state))
}

// summary lists the ACLs, with "maybe" before the uncertain ones, and the doubts.
func summary(s *aclsource.Source) string {
	if s == nil {
		return "nothing"
	}
	if s.Unreadable != nil {
		return "error: " + s.Unreadable.Error()
	}
	parts := texts("", s.ACLs)
	for _, group := range s.Uncertain {
		parts = append(parts, texts("maybe ", group.ACLs)...)
	}
	for _, doubt := range s.Doubts {
		parts = append(parts, "doubt: "+doubt.Error())
	}
	return strings.Join(parts, "; ")
}

func texts(prefix string, acls []access.Binding) (all []string) {
	for _, b := range acls {
		all = append(all, prefix+strings.TrimPrefix(b.String(), "User:"))
	}
	return all
}

// expect compares a summary in full, or only by a part if an error or a doubt is wanted.
func expect(t *testing.T, got, want string) {
	t.Helper()
	kind, part, _ := strings.Cut(want, ": ")
	if got != want && (kind != "error" && kind != "doubt" || !strings.HasPrefix(got, kind) || !strings.Contains(got, part)) {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

const (
	job   = "{apiVersion: batch/v1, kind: Job, metadata: {name: setup}, spec: {template: {spec: {containers: [{name: main, image: kafka, command: [bash, -c, %q]}]}}}}"
	grant = "kafka-acls.sh --add --allow-principal User:crane --operation Read"
)

func TestScriptsYieldTheirACLsOrAnError(t *testing.T) {
	const one, two = "crane may Read topic a", "crane may Read topic a; crane may Read topic b"
	for text, want := range map[string]string{
		"GRANT --topic a":                                                    one,
		"kafka-acls.sh --list --topic $ANY":                                  "nothing",
		"which kafka-acls.sh; echo done":                                     "nothing",
		"GRANT --topic a --bootstrap-server $B --command-config=$C":          one,
		"GRANT --group '$Main'":                                              "crane may Read group $Main",
		`f() { GRANT "$@"; }; f --topic a; f --topic b`:                      two,
		`f() { local t=$1; shift; GRANT --topic "$t" "$@"; }; f a --topic b`: two,
		`f() { g --topic "$1"; }; g() { GRANT $@; }; f a`:                    one,
		`never() { GRANT --topic b; }; GRANT --topic a`:                      one,
		"for t in a b; do GRANT --topic $t; done":                            two,
		`T="a b"; for t in $T; do GRANT --topic $t; done`:                    two,
		`T=(a); T+=(b); for t in "${T[@]}"; do GRANT --topic $t; done`:       two,
		`C=(GRANT); "${C[@]}" --topic a`:                                     one,
		`C="GRANT"; $C --topic a`:                                            one,
		`C="GRANT --bootstrap-server $SECRET"; . /opt/lib.sh; $C --topic a`:  one,
		`T=a; GRANT --topic ${T:-b}`:                                         one,
		`L=("GRANT --topic a" "GRANT --topic b --command-config $F"); for ((i=0; i < ${#L[@]}; i+=1)); do for j in $(seq $i $((i+0))); do ${L[j]} & done; wait; done`: two,
		`for ((i=0; i < 0; i++)); do GRANT --topic b; done; GRANT --topic a`:                                                                                          one,
		`IFS=,; T=a,b; for t in $T; do GRANT --topic $t; done`:                                                                                                        two,
		`IFS=$'\n\t'; command -v kafka-acls.sh; T=a; GRANT --topic $T`:                                                                                                one,
		"out=$(GRANT --topic a)":                                           one,
		"until GRANT --topic a; do sleep 1; done":                          one,
		"for i in 1 2; do GRANT --topic a && break; done; GRANT --topic b": two,
		"GRANT --topic a || exit 1; GRANT --topic b":                       two,
		"$HOME/bin/GRANT --topic a; eval $OTHER":                           one,

		"kafka-acls.sh --add --allow-principal User:crane --operation Alter --topic a --cluster --resource-pattern-type PREFIXED": "crane may Alter topics a*",
		"kafka-acls.sh --add --allow-principal=User:crane --consumer --topic a --group g":                                         one + "; crane may Describe topic a; crane may Read group g",

		`if [ -n "$X" ]; then GRANT --topic a; fi`:                    "maybe " + one,
		`if [ -n "$X" ]; then :; elif GRANT --topic a; then :; fi`:    "maybe " + one,
		`[ -f /done ] && exit 0; GRANT --topic a`:                     "maybe " + one,
		`kafka-topics.sh --list | grep -q a && GRANT --topic a`:       "maybe " + one,
		`for t in a; do [ -f x ] && continue; GRANT --topic $t; done`: "maybe " + one,

		"GRANT --topic a --topic b; kafka-acls.sh --remove --force --topic b":                                 one,
		"kafka-acls.sh --remove --force --topic a; GRANT --topic a":                                           one,
		"GRANT --topic a; kafka-acls.sh --remove --force --allow-principal User:crane --topic a":              one,
		"GRANT --topic a; kafka-acls.sh --remove --topic a":                                                   "maybe " + one,
		"GRANT --topic '*' --topic a; kafka-acls.sh --remove --force --topic b --resource-pattern-type match": one,

		"kafka-acls.sh --add $line":                              "error: $line is unknown",
		"kafka-acls.sh $ARGS":                                    "error: $ARGS is unknown",
		"GRANT --topic a $MORE":                                  "error: $MORE is unknown",
		`C="GRANT --topic $SECRET"; $C`:                          "error: $SECRET is unknown",
		`C="GRANT --command-config $(ls a b) --topic a"; $C`:     "error: through eval",
		`for ((i=0; i < $N; i++)); do GRANT --topic t$i; done`:   "error: t$i is unknown",
		`for ((i=0; i < 9; i++)); do i=0; GRANT --topic a; done`: "error: too long",
		`IFS=$X; T=a,b; for t in $T; do GRANT --topic $t; done`:  "error: $t is unknown",
		"GRANT --topic *":                                        "error: * is unknown",
		"GRANT --topic {a,b}":                                    "error: {a,b} is unknown",
		"t=a; while read t; do GRANT --topic $t; done </list":    "error: $t is unknown",
		"t=a; for t in $(cat /list); do GRANT --topic $t; done":  "error: $t is unknown",
		`f() { GRANT "$@"; }; f $(cat /list)`:                    "error: is unknown",
		`eval "GRANT --topic a"`:                                 "error: through eval",
		`echo "GRANT --topic a" | sh`:                            "error: through eval",
		"echo 'GRANT --topic a' >/tmp/x.sh; sh /tmp/x.sh":        "error: a script that it writes",
		"$(which kafka-acls.sh) --add --topic a":                 "error: through eval",
		"xargs -n1 GRANT --topic </list":                         "error: only direct calls",
		"kubectl exec kafka-0 -- GRANT --topic a":                "error: only direct calls",
		"$TOOL --add --deny-principal User:crane --topic a":      "error: only direct calls",
		"rpk security acl create --deny-principal crane":         "error: only direct calls",
		"GRANT --topic a; if":                                    "error: cannot be parsed",
		"f() { GRANT --topic a; f; }; f":                         "error: too long",
		"GRANT":                                                  "error: names no resource",
		"GRANT --cluster":                                        "error: Read does not apply to a cluster",
		"GRANT --topik a":                                        "error: no option --topik",
		"GRANT --topic a --resource-pattern-type match":          "error: pattern type match",
		"GRANT --topic a --producer":                             "error: exclude --operation",
		"kafka-acls.sh --add --topic a":                          "error: needs --allow-principal",

		"GRANT --topic a --bootstrap-server k.x.svc:1; GRANT --topic a --bootstrap-server k.y.svc:1":           "error: several Kafka clusters",
		strings.Repeat("for i in 1 2 3 4 5 6 7 8; do ", 12) + "GRANT --topic a" + strings.Repeat("; done", 12): "error: too long",
	} {
		t.Run(text, func(t *testing.T) {
			expect(t, summary(read(t, fmt.Sprintf(job, strings.ReplaceAll(text, "GRANT", grant)), "")), want)
		})
	}
}

func TestScriptsInConfigMaps(t *testing.T) {
	const (
		mounting = `{apiVersion: batch/v1, kind: Job, metadata: {name: %s}, spec: {template: {spec: {volumes: [{name: v, configMap: {name: bin}}],
			containers: [{name: main, image: kafka, command: [%s], env: [{name: TOPIC, valueFrom: {configMapKeyRef: {name: bin, key: TOPIC}}}], volumeMounts: [{name: v, mountPath: /bin2}]}]}}}}`
		scripts = "{apiVersion: v1, kind: ConfigMap, metadata: {name: bin, namespace: port}, data: {TOPIC: a, kafka-acls.sh: '" + grant + " --topic $TOPIC'}}"
	)
	for _, test := range []struct{ name, command, state, want string }{
		{"setup", "sh, /bin2/kafka-acls.sh", scripts, "crane may Read topic a"},
		{"setup", "sh, -c, '. /bin2/kafka-acls.sh'", scripts, "crane may Read topic a"},
		{"setup", "sh, -c, 'cd /bin2; for f in *.sh; do sh ./$f; done'", scripts, "error: whether or how container main runs it"},
		{"setup", "python, /bin2/kafka-acls.sh", scripts, "error: only direct calls"},
		{"setup", "sleep, infinity", scripts, "doubt: whether or how container main runs it"},
		{"setup", "sh, /bin2/run.sh", "", "doubt: /bin2/run.sh cannot be read"},
		{"setup", "/bin2/kafka-acls.sh", "", "error: not in a ConfigMap of the input"},
		{"add-acls", "sh, /bin2/run.sh", "", "error: not in a ConfigMap of the input"},
		{"add-acls", "java, -jar, tool.jar", "", "doubt: no kafka-acls command is visible"},
	} {
		t.Run(test.command, func(t *testing.T) {
			expect(t, summary(read(t, fmt.Sprintf(strings.ReplaceAll(mounting, "\t", " "), test.name, test.command), test.state)), test.want)
		})
	}
}

func TestOnlyACompletedJobHasAppliedItsACLs(t *testing.T) {
	manifest := fmt.Sprintf(job, grant+" --topic a")
	withStatus := func(status string) string { return strings.TrimSuffix(manifest, "}") + ", status: {" + status + "}}" }
	for manifest, applied := range map[string]bool{
		withStatus(""):                        true,
		withStatus("failed: 2, succeeded: 1"): true,
		withStatus("conditions: [{type: Complete, status: 'True'}]"): true,
		withStatus("conditions: [{type: Failed, status: 'True'}]"):   false,
		withStatus("active: 1"): false,
		strings.Replace(manifest, "name: setup", "name: setup, uid: x", 1): false,
		strings.Replace(manifest, "spec: {", "spec: {suspend: true, ", 1):  false,
		strings.Replace(manifest, "spec: {", "spec: {parallelism: 0, ", 1): false,
	} {
		if source := read(t, manifest, ""); (len(source.ACLs) == 1) != applied || (len(source.Uncertain) == 1) == applied {
			t.Errorf("%s: got %s", manifest, summary(source))
		}
	}
}

func TestRemovalsOfOtherObjects(t *testing.T) {
	declare := func(text, started, finished string) aclsource.Declaration {
		source := read(t, fmt.Sprintf(job, text), "")
		source.Started, source.Finished = started, finished
		return aclsource.Declaration{ACLs: source.ACLs, Conditions: &source.Conditions}
	}
	const add, remove, kept = grant + " --topic a", "kafka-acls.sh --remove --force --topic a", "crane may Read topic a"
	restored := declare(add, "", "")
	restored.Reconciled = true
	for name, test := range map[string]struct {
		first, second aclsource.Declaration
		want          string
	}{
		"unknown order":    {declare(add, "", ""), declare(remove, "", ""), "maybe " + kept},
		"overlapping":      {declare(add, "1", "3"), declare(remove, "2", "4"), "maybe " + kept},
		"removed later":    {declare(add, "1", "2"), declare(remove, "3", "4"), ""},
		"removed earlier":  {declare(add, "3", "4"), declare(remove, "1", "2"), kept},
		"another resource": {declare(add, "", ""), declare(remove+"b", "", ""), kept},
		"restored":         {restored, declare(remove, "", ""), kept},
	} {
		t.Run(name, func(t *testing.T) {
			var result aclsource.Source
			result.ACLs, result.Uncertain = aclsource.InForce([]aclsource.Declaration{test.first, test.second})
			expect(t, summary(&result), test.want)
		})
	}
}

func FuzzScriptsDoNotPanic(f *testing.F) {
	f.Add(`A=(x "y $z"); f() { shift; ` + grant + ` "$@"; }; for ((i=0; i<${#A[@]}; i++)); do f 1 --topic ${A[i]} $(seq 2); done`)
	f.Add("while read a; do eval $a | sh; done < <(kafka-acls.sh --remove --force --topic ${T:-a}); coproc x; for i; do break 2; done")
	f.Fuzz(func(t *testing.T, text string) {
		root := documenttest.Parse(t, fmt.Sprintf(job, ""))
		root.At("spec", "template", "spec", "containers").Items()[0].Get("command").Items()[2].Value = text
		source := aclsource.Read(t.Context(), facts.HomeOf(surroundings.Object{Root: root}, "port"), surroundings.None{})
		if source == nil {
			return
		}
		for _, b := range source.ACLs {
			if err := b.Validate(); err != nil {
				t.Error(err)
			}
		}
	})
}
