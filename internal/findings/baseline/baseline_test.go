package baseline_test

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/cli"
	"github.com/sluice-dev/sluice/internal/findings/baseline"
	"github.com/sluice-dev/sluice/verdict"
)

// The reports in testdata are the findings of the released binaries for manifests.yaml, from
// `sluice check --as-written --complete -o json`, without their fixes.
const first, second, current = "976e3f8", "5e3bb6e", "current"

type run struct {
	report, stderr string
	findings       []verdict.Finding
}

// check checks manifests.yaml after replacing pairs of strings in it.
func check(t *testing.T, replace []string, flags ...string) run {
	t.Helper()
	text, err := os.ReadFile("testdata/manifests.yaml")
	if err != nil {
		t.Fatal(err)
	}
	edited := strings.NewReplacer(replace...).Replace(string(text))
	if len(replace) > 0 && edited == string(text) {
		t.Fatalf("%q changes nothing", replace)
	}
	return checkText(t, edited, flags...)
}

func checkText(t *testing.T, manifests string, flags ...string) run {
	t.Helper()
	var out, stderr bytes.Buffer
	arguments := append([]string{"check", "--as-written", "--complete", "-o", "json", "--fail-on", "never", "-"}, flags...)
	if code := cli.Run(t.Context(), arguments, strings.NewReader(manifests), &out, &stderr); code != 0 {
		t.Fatalf("exit code %d: %s", code, &stderr)
	}
	var report struct {
		Findings []verdict.Finding `json:"findings"`
	}
	if err := json.Unmarshal(out.Bytes(), &report); err != nil {
		t.Fatal(err)
	}
	return run{out.String(), stderr.String(), report.Findings}
}

func (r run) messages(rule string) (all []string) {
	for _, finding := range r.findings {
		if finding.Rule == rule {
			all = append(all, finding.Message)
		}
	}
	return all
}

func save(t *testing.T, name, text string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return file
}

func TestWhatIsNew(t *testing.T) {
	const mail, allows = "cluster.local/ns/shop/sa/mail", "cluster.local/ns/shop/sa/"
	files := map[string]string{
		first: "testdata/" + first + ".json", second: "testdata/" + second + ".json",
		current: save(t, "baseline.json", check(t, nil, "--policy", "testdata/rules").report),
	}
	all, later, now := []string{first, second, current}, []string{second, current}, []string{current}
	for _, test := range []struct {
		name, rule string
		versions   []string
		replace    []string
		// fresh is part of the new finding's message, or empty if the finding is known.
		fresh string
	}{
		{"the same clients", "mesh/client-cut-off", later, nil, ""},
		{"a further client", "mesh/client-cut-off", later, []string{mail, allows + "other"}, "not in the baseline: Pod shop/mail to kafka.events:9092"},
		{"the named client fixed", "mesh/client-cut-off", later, []string{mail, mail + ", " + allows + "cart"}, ""},
		{"the counted client fixed", "mesh/client-cut-off", later, []string{mail, mail + ", " + allows + "checkout"}, ""},
		{"the named client swapped", "mesh/client-cut-off", later, []string{mail, allows + "cart"}, "Pod shop/mail"},
		{"the counted client swapped", "mesh/client-cut-off", now, []string{mail, allows + "checkout"}, "Pod shop/mail"},
		{"the ALLOW policy renamed", "mesh/client-cut-off", now, []string{"name: clients", "name: all"}, ""},
		{"a further operation", "acl/broad-change", all, []string{"[Write, Alter]", "[Write, Alter, Delete]"}, "operation=Delete"},
		{"another operation", "acl/broad-change", all, []string{"[Write, Alter]", "[Delete]"}, "Delete"},
		{"an operation removed", "acl/broad-change", all, []string{"[Write, Alter]", "[Alter]"}, ""},
		{"operations reordered", "acl/broad-change", all, []string{"[Write, Alter]", "[Alter, Write]"}, ""},
		{"another resource", "acl/broad-change", all, []string{`topic, name: "*"}`, `group, name: "*"}`, "[Write, Alter]", "[Delete]"}, "every group"},
		{"a wildcard narrowed to a prefix", "acl/broad-change", all, []string{`name: "*"}`, "name: a, patternType: prefix}"}, ""},
		{"a prefix beside the wildcard", "acl/broad-change", all, []string{"[Write, Alter]}\n", "[Write, Alter]}\n      - {resource: {type: topic, name: a, patternType: prefix}, operations: [Write]}\n"}, `prefix "a"`},
		{"operations widened to All", "acl/broad-change", all, []string{"[Write, Alter]", "[All]"}, "All"},
		{"an ACL above, in a new API version", "acl/broad-change", all, []string{"v1beta2", "v1", "    acls:\n", "    acls:\n      - {resource: {type: group, name: abc}, operations: [Read]}\n"}, ""},
		{"a further principal", "acl/broad-change", now, []string{"User:ops", "User:ops --allow-principal User:dev"}, "principal=User:dev"},
		{"a further capability", "security/added-capability", now, []string{"NET_ADMIN]", "NET_ADMIN, SYS_PTRACE]"}, "capability=SYS_PTRACE"},
		{"other capabilities", "security/added-capability", all, []string{"SYS_ADMIN, NET_ADMIN", "SYS_PTRACE"}, "SYS_PTRACE"},
		{"capabilities reordered", "security/added-capability", all, []string{"SYS_ADMIN, NET_ADMIN", "NET_ADMIN, SYS_ADMIN"}, ""},
		{"another password", "security/password-in-the-open", all, []string{"SSL_KEY_PASSWORD", "SSL_KEYSTORE_PASSWORD"}, "KEYSTORE"},
		{"another amount", "mesh/grace-period-too-short", all, []string{"Seconds: 10", "Seconds: 15"}, ""},
		{"a path that moved after a release", "mesh/filter-not-in-proxy", all, nil, ""},
		{"a severity that rose", "mesh/app-before-proxy", later, []string{"annotations: {}", `annotations: {sidecar.istio.io/nativeSidecar: "false"}`}, "no network"},
		{"a severity that fell", "mesh/app-before-proxy", all, nil, ""},
		{"a custom rule, reordered", "acme/toleration", now, []string{"[{key: spot", "[{key: gpu, value: b}, {key: spot"}, ""},
		{"a custom rule, for another entry", "acme/toleration", now, []string{"key: spot", "key: gpu"}, "tolerations[0]"},
		{"a custom rule with about", "acme/grace", now, []string{"Seconds: 10", "Seconds: 15"}, ""},
	} {
		for _, version := range test.versions {
			t.Run(test.name+" "+version, func(t *testing.T) {
				r := check(t, test.replace, "--policy", "testdata/rules", "--baseline", files[version])
				got := r.messages(test.rule)
				if test.fresh == "" && (len(got) > 0 || !strings.Contains(r.report, test.rule+" is in the baseline")) {
					t.Errorf("not known: %q", got)
				}
				if test.fresh != "" && (len(got) != 1 || !strings.Contains(got[0], test.fresh)) {
					t.Errorf("got %q, want a finding with %q", got, test.fresh)
				}
				if hints := strings.Count(r.stderr, "regenerate"); hints > 1 || (hints == 0) != (version == current) {
					t.Errorf("standard error: %q", r.stderr)
				}
			})
		}
	}
}

func TestAFindingThatIsNowDeniedIsNew(t *testing.T) {
	const rule = "acl/broad-change"
	deny := save(t, "settings.yaml", "actions: {rules: {"+rule+": deny}}")
	warned, denied := save(t, "warned.json", check(t, nil).report), save(t, "denied.json", check(t, nil, "--settings", deny).report)
	if got := check(t, nil, "--baseline", warned, "--settings", deny); len(got.findings) != 2 || len(got.messages(rule)) != 2 {
		t.Errorf("with a baseline of warnings: %+v", got.findings)
	}
	for _, flags := range [][]string{{"--settings", deny}, nil} {
		if got := check(t, nil, append(flags, "--baseline", denied)...); len(got.findings) > 0 {
			t.Errorf("with a baseline of denials and flags %q: %+v", flags, got.findings)
		}
	}
}

func TestFingerprintsKeepTheirReleasedValues(t *testing.T) {
	released, err := os.ReadFile("testdata/" + second + ".json")
	if err != nil {
		t.Fatal(err)
	}
	for _, finding := range check(t, nil).findings {
		if strings.Contains(string(released), `"`+finding.Rule+`"`) && !strings.Contains(string(released), finding.Fingerprint) {
			t.Errorf("%s has the new fingerprint %s", finding.Rule, finding.Fingerprint)
		}
	}
}

func TestSARIFIdentityFollowsTheSubject(t *testing.T) {
	identities := func(replace ...string) []string {
		file := save(t, "report.sarif", "")
		check(t, replace, "-o", "sarif="+file)
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		return regexp.MustCompile(`"sluice/v2": ?"\w+"`).FindAllString(string(text), -1)
	}
	before := identities()
	if len(before) == 0 || !slices.Equal(before, identities("v1beta2", "v1")) || slices.Equal(before, identities("User:ops", "User:dev")) {
		t.Errorf("the identities %q must change with a principal, and not with an API version", before)
	}
}

func TestEachEntryIsUsedOnce(t *testing.T) {
	finding := func(severity verdict.Severity) *verdict.Finding {
		return &verdict.Finding{Rule: "a/b", Severity: severity, About: "[{}]", Fingerprint: "f"}
	}
	for report, want := range map[string][]bool{
		`[{"rule": "a/b", "severity": "error", "about": [{}]}, {"rule": "a/b", "severity": "info", "about": [{}]}]`:           {true, true, false},
		`[{"rule": "a/b", "severity": "error", "fingerprint": "x"}, {"rule": "a/b", "severity": "info", "fingerprint": "y"}]`: {true, true, false},
		`[{"fingerprint": "f"}]`: {true, false, false},
		`[{"fingerprint": "x"}]`: {false, false, false},
	} {
		known, err := baseline.Parse([]byte(`{"findings": ` + report + `}`))
		if err != nil {
			t.Fatal(err)
		}
		for range 2 { // --fix makes several passes
			var got []bool
			for _, match := range known.NewPass().Match([]*verdict.Finding{finding(verdict.Info), finding(verdict.Error), finding(verdict.Info)}) {
				got = append(got, match.Known)
			}
			if !slices.Equal(got, want) {
				t.Errorf("%s: known %v, want %v", report, got, want)
			}
		}
	}
}

func TestInvalidEntriesAreRejected(t *testing.T) {
	for entry, want := range map[string]string{
		`{"rule": "a/b"}`: "finding 1 has no fingerprint",
		`{"rule": "a/b", "severity": "fatal", "fingerprint": "f"}`: `finding 1 has an unknown severity "fatal"`,
		`{"rule": "a/b", "severity": "info", "about": [1]}`:        "finding 1 has an invalid about field",
	} {
		if _, err := baseline.Parse([]byte(`{"findings": [` + entry + `]}`)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", entry, err, want)
		}
	}
}
