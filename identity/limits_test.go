package identity

import (
	"os"
	"reflect"
	"strings"
	"testing"
)

func TestReadLimitsOfNamespacesAndAccounts(t *testing.T) {
	text := "# the shop\r\n\r\n  payments.producer_byte_rate = 10485760\n" +
		"payments/check.out.request_percentage=12.5\npayments/checkout.controller_mutation_rate\t=\t3"
	got := ReadLimits(text)
	want := []Limit{{Offset: 16, Namespace: "payments"}, {Namespace: "payments", Account: "check.out"}, {Namespace: "payments", Account: "checkout"}}
	want[1].Offset, want[2].Offset = strings.Index(text, "payments/check.out"), strings.Index(text, "payments/checkout")
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

// TestLimitErrorsMatchThePlugin uses the same input lines as the plugin's LimitsTest.
func TestLimitErrorsMatchThePlugin(t *testing.T) {
	cases, err := os.ReadFile("../principal/src/test/resources/limits-mistakes.txt")
	if err != nil {
		t.Fatal(err)
	}
	for row := range strings.Lines(string(cases)) {
		line, mistake, _ := strings.Cut(strings.TrimSpace(row), " | ")
		got := ReadLimits("good.producer_byte_rate = 5\n" + line)
		if len(got) != 2 || got[0].Mistake != "" || !strings.Contains(got[1].Mistake, mistake) || mistake == "" {
			t.Errorf("%s: got %+v, want an error with %q", line, got, mistake)
		}
	}
}

func TestLongLinesAreTruncatedInErrors(t *testing.T) {
	got := ReadLimits(strings.Repeat("ä", 1000))
	if len(got) != 1 || len(got[0].Mistake) > 600 || !strings.Contains(got[0].Mistake, "\"... is not a valid limit") {
		t.Errorf("got %+v", got)
	}
}
