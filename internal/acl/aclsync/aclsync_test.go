package aclsync

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/kafka"
)

// memory stands in for Kafka; test/servers runs the same code against a broker.
type memory struct {
	acls map[access.Binding]bool
	// budget is the number of entries after which a request fails halfway, or -1.
	budget   int
	requests []int
	// observe is called after each entry if the store is not atomic, and otherwise after each request.
	observe func()
	atomic  bool
	// forgets accepts writes without making them.
	forgets bool
	// rejectsAdding and rejectsRemoving select the entries that fail on their own. They may be nil.
	rejectsAdding, rejectsRemoving func(b access.Binding, request []access.Binding) bool
}

var errInterrupted = errors.New("interrupted")

func holding(acls ...access.Binding) *memory {
	m := &memory{acls: map[access.Binding]bool{}, budget: -1, observe: func() {}}
	for _, b := range acls {
		m.acls[b] = true
	}
	return m
}

func (m *memory) list() []access.Binding {
	return slices.SortedFunc(maps.Keys(m.acls), access.Binding.Compare)
}

func (m *memory) ACLs(context.Context) ([]access.Binding, error) { return m.list(), nil }

func (m *memory) CreateACLs(_ context.Context, acls []access.Binding) error {
	return m.write(acls, m.rejectsAdding, func(b access.Binding) { m.acls[b] = true })
}

func (m *memory) DeleteACLs(_ context.Context, acls []access.Binding) error {
	return m.write(acls, m.rejectsRemoving, func(b access.Binding) { delete(m.acls, b) })
}

func (m *memory) write(acls []access.Binding, rejects func(access.Binding, []access.Binding) bool, change func(access.Binding)) error {
	reasons := map[access.Binding]error{}
	m.requests = append(m.requests, len(acls))
	for _, b := range acls {
		if m.budget == 0 {
			return errInterrupted
		}
		m.budget--
		if rejects != nil && rejects(b, acls) {
			reasons[b] = errors.New("invalid")
		} else if !m.forgets {
			change(b)
		}
		if !m.atomic {
			m.observe()
		}
	}
	if m.observe(); len(reasons) > 0 {
		return &kafka.RejectedError{Reasons: reasons}
	}
	return nil
}

func (m *memory) sync(t *testing.T, options Options, wanted ...access.Binding) *Plan {
	t.Helper()
	plan := NewPlan(m.list(), wanted, options)
	if err := plan.Apply(t.Context(), m); err != nil {
		t.Fatal(err)
	}
	return plan
}

func read(principal, topic string) access.Binding {
	return access.Binding{Pattern: access.Pattern{Resource: access.Topic, Name: topic}, Principal: principal, Host: access.Anywhere, Operation: access.Read}
}

func (m *memory) expect(t *testing.T, want ...access.Binding) {
	t.Helper()
	if got, want := m.list(), holding(want...).list(); !slices.Equal(got, want) {
		t.Fatalf("got\n%swant\n%s", access.WriteList(got), access.WriteList(want))
	}
}

func TestPruneRemovesOnlyOwnACLs(t *testing.T) {
	manual, same, own, both := read("User:m", "a"), read("User:s", "a"), read("User:o", "a"), read("User:b", "a")
	m := holding(manual, same)
	blue, green := Options{Owner: "blue", Prune: true}, Options{Owner: "green", Prune: true}
	if plan := m.sync(t, blue, same, own, both); !slices.Equal(plan.Unowned, []access.Binding{same}) {
		t.Errorf("unowned: %v", plan.Unowned)
	}
	m.sync(t, green, both)
	m.sync(t, Options{Owner: "blue"})
	m.expect(t, manual, same, own, own.Receipt("blue"), both, both.Receipt("blue"), both.Receipt("green"))
	if plan := m.sync(t, blue); plan.OtherOwners["green"] != 1 {
		t.Errorf("other owners: %v", plan.OtherOwners)
	}
	m.expect(t, manual, same, both, both.Receipt("green"))
	m.sync(t, green)
	m.expect(t, manual, same)

	m.sync(t, Options{Owner: "blue", Adopt: true}, same)
	m.sync(t, blue)
	m.expect(t, manual)
}

func TestWithoutOwnerNothingIsClaimedOrRemoved(t *testing.T) {
	theirs := read("User:t", "a")
	m := holding(theirs, theirs.Receipt("blue"), theirs.Receipt(""))
	m.sync(t, Options{Prune: true, Adopt: true}, read("User:n", "a"), read("User:x", "a").Receipt("blue"))
	m.expect(t, theirs, theirs.Receipt("blue"), theirs.Receipt(""), read("User:n", "a"))
}

func TestOpenCluster(t *testing.T) {
	first := read("User:a", "orders")
	m, open := holding(), Options{Owner: "o", Prune: true, Open: true}
	may := func(principal string) bool {
		return access.New(m.list(), access.Config{AllowIfNone: true}).Decide(access.Requester{Principal: principal}, access.Read, access.Topic, "orders").Allowed
	}
	if plan := m.sync(t, open, first); len(plan.Withheld) != 1 || len(plan.Closes) != 1 || !may("User:b") {
		t.Fatalf("closed without consent: %+v", plan)
	}
	closing, opening := open, open
	closing.AllowClosing, opening.AllowOpening = true, true
	if m.sync(t, closing, first); may("User:b") || !may("User:a") {
		t.Fatal("not closed with consent")
	}
	if plan := m.sync(t, open); len(plan.Opens) != 1 || may("User:a") || may("User:b") {
		t.Fatalf("revoking must not open the topic: %v", m.list())
	}
	if plan := m.sync(t, open); !plan.Empty() {
		t.Errorf("the placeholder is not stable: %+v", plan)
	}
	// The topic is still closed, so a new grant needs no consent and replaces the placeholder.
	m.sync(t, open, first)
	m.expect(t, first, first.Receipt("o"))
	m.sync(t, opening)
	m.expect(t)
}

func TestPrepareAsksOnlyIfItMatters(t *testing.T) {
	prefix := read("User:a", "or")
	prefix.Prefixed = true
	for topic, want := range map[string]bool{"orders": false, "or": false, "o": true, "payments": true, "*": true} {
		asked := false
		Prepare([]access.Binding{prefix}, []access.Binding{read("User:b", topic)}, Options{}, func() bool { asked = true; return true })
		if asked != want {
			t.Errorf("%s: asked is %t", topic, asked)
		}
	}
}

func TestRequestsStayBelowKafkasLimit(t *testing.T) {
	var wanted []access.Binding
	for i := range 9000 {
		wanted = append(wanted, read(fmt.Sprint("User:", i), fmt.Sprint("t", i%3)))
	}
	m := holding()
	m.sync(t, Options{Owner: "o"}, wanted...)
	if want := []int{6000, 6000, 6000}; !slices.Equal(m.requests, want) {
		t.Errorf("got requests of %v entries, want one for each topic", m.requests)
	}
	m.requests = nil
	m.sync(t, Options{Owner: "o", Prune: true}, wanted[100:]...)
	if largest := slices.Max(m.requests); largest*2*len(wanted) > maxComparisons || len(m.acls) != 2*len(wanted[100:]) {
		t.Errorf("%d ACLs are left after requests with up to %d filters", len(m.acls), largest)
	}
}

func TestChangesThatDoNotAppearAreAnError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := holding()
		m.forgets = true
		if err := NewPlan(nil, []access.Binding{read("User:a", "t")}, Options{}).Apply(t.Context(), m); !errors.Is(err, ErrNotVisible) {
			t.Errorf("got %v", err)
		}
	})
}

func randomACLs(random *rand.Rand) (all []access.Binding) {
	for range random.IntN(7) {
		b := read([]string{"User:a", "User:b", access.Everybody}[random.IntN(3)], []string{"x", "xy", "z", "*"}[random.IntN(4)])
		b.Prefixed, b.Deny = b.Name != "*" && random.IntN(3) == 0, random.IntN(3) == 0
		all = append(all, b)
	}
	return all
}

// allowed lists the decisions for every principal and kind of name.
func allowed(acls []access.Binding, open bool) (all []bool) {
	index := access.New(acls, access.Config{AllowIfNone: open})
	for _, principal := range []string{"User:a", "User:b", "User:c"} {
		for _, topic := range []string{"x", "xa", "xy", "xyz", "z", "za", "other"} {
			all = append(all, index.Decide(access.Requester{Principal: principal}, access.Read, access.Topic, topic).Allowed)
		}
	}
	return all
}

func TestInterruptedChangesAreSafeAndConverge(t *testing.T) {
	random := rand.New(rand.NewPCG(38, 3))
	for round := range 4000 {
		manual, old, wanted := randomACLs(random), randomACLs(random), randomACLs(random)
		// Without consent, an open cluster gives the same guarantee as a closed one.
		options := Options{Owner: "o", Prune: true, Open: round%2 == 1}
		m := holding(manual...)
		m.sync(t, Options{Owner: "o"}, old...)
		plan := NewPlan(m.list(), wanted, options)
		result := plan.After()
		before, after := allowed(m.list(), options.Open), allowed(result, options.Open)
		m.observe = func() {
			for i, now := range allowed(m.list(), options.Open) {
				if before[i] == after[i] && now != before[i] {
					t.Fatalf("round %d: decision %d changed on the way from\n%v\nto\n%v\nat\n%v", round, i, old, wanted, m.list())
				}
			}
		}
		m.budget = random.IntN(12)
		limited := options
		limited.MaxRemovals, limited.Due = random.IntN(8), func(b access.Binding) (int, bool) { return len(b.Name), true }
		plan = NewPlan(m.list(), wanted, limited)
		if err := plan.Apply(t.Context(), m); err != nil && !errors.Is(err, errInterrupted) {
			t.Fatal(err)
		}
		m.budget = -1
		m.sync(t, options, wanted...)
		if !slices.Equal(allowed(m.list(), options.Open), after) {
			t.Fatalf("round %d: the rerun ends with\n%v\ninstead of\n%v", round, m.list(), result)
		}
		if !options.Open {
			m.expect(t, result...)
		}
		if again := NewPlan(m.list(), wanted, options); !again.Empty() {
			t.Fatalf("round %d: a second run changes %+v", round, again)
		}
		if slices.ContainsFunc(manual, func(b access.Binding) bool { return !m.acls[b] }) {
			t.Fatalf("round %d: a manual ACL was removed", round)
		}
	}
}

func TestClosingATopicDoesNotLockOutItsClients(t *testing.T) {
	deny := read("User:b", "x")
	deny.Deny, deny.Prefixed = true, true
	m := holding()
	m.atomic = true
	m.observe = func() {
		if !allowed(m.list(), true)[0] {
			t.Errorf("User:a is locked out by %v", m.list())
		}
	}
	m.sync(t, Options{Owner: "o", Open: true, AllowClosing: true}, deny, read("User:a", "x"))
	if len(m.acls) != 4 {
		t.Errorf("got %v", m.list())
	}
}

// What is left out for lack of consent must not make the rest grant more than declared, or hold up
// a revocation.
func TestWithheldChangesGrantNothingExtra(t *testing.T) {
	random := rand.New(rand.NewPCG(38, 4))
	for round := range 6000 {
		old, wanted := randomACLs(random), randomACLs(random)
		m := holding()
		m.sync(t, Options{Owner: "o"}, old...)
		plan := m.sync(t, Options{Owner: "o", Prune: true, Open: true}, wanted...)
		before, declared, closed := allowed(old, true), allowed(wanted, false), allowed(m.list(), false)
		for i, now := range allowed(m.list(), true) {
			if !declared[i] && (now && !before[i] || closed[i] && !slices.ContainsFunc(slices.Collect(maps.Keys(plan.Withheld)), isDeny)) {
				t.Fatalf("round %d: decision %d is allowed after going from\n%v\nto\n%v\nwith\n%v", round, i, old, wanted, m.list())
			}
		}
	}
}

func TestAnACLStaysOnlyIfAWithheldOneDeclaresIt(t *testing.T) {
	old := read("User:a", "shop.orders")
	for operation, stays := range map[access.Operations]bool{access.Read: true, access.All: true, access.Describe: false} {
		wider := read(access.Everybody, "shop.")
		wider.Prefixed, wider.Operation = true, operation
		m := holding(old, old.Receipt("o"))
		if m.sync(t, Options{Owner: "o", Prune: true, Open: true}, wider); m.acls[old] != stays {
			t.Errorf("%s: got %v", operation, m.list())
		}
	}
}

func TestRequestsWithLongNamesAreSplit(t *testing.T) {
	var wanted []access.Binding
	for i := range 4000 {
		wanted = append(wanted, read("User:"+strings.Repeat("p", 1000), fmt.Sprint(strings.Repeat("t", 1000), i)))
	}
	m := holding()
	if m.sync(t, Options{Owner: "o"}, wanted...); slices.Max(m.requests)*2100 > 8<<20 || len(m.acls) != 8000 {
		t.Errorf("got %d ACLs in requests of %v", len(m.acls), m.requests)
	}
}

func TestPartitionGrantsNeitherCloseNorOpenATopic(t *testing.T) {
	options := Options{Owner: "o", Prune: true, Open: true}
	whole, part := read("User:a", "orders"), read("User:a", "orders#3")
	m := holding()
	if plan := m.sync(t, options, part); len(plan.Closes) > 0 || !slices.Equal(plan.Unguarded(), []access.Pattern{whole.Pattern}) {
		t.Errorf("closes %v, and leaves %v unguarded", plan.Closes, plan.Unguarded())
	}
	m.expect(t, part, part.Receipt("o"))
	if plan := m.sync(t, options, part, whole); len(plan.Withheld) != 1 || !errors.Is(plan.Withheld[whole], ErrWouldClose) {
		t.Errorf("withheld %v, although the topic was still open", plan.Withheld)
	}
	m.sync(t, options)
	m.expect(t)

	// Narrowing a grant to one partition must not open the others.
	m = holding(whole, whole.Receipt("o"))
	if plan := m.sync(t, options, part); len(plan.Unguarded()) > 0 {
		t.Errorf("leaves %v unguarded", plan.Unguarded())
	}
	closed := whole
	closed.Principal, closed.Operation = placeholder, access.Describe
	m.expect(t, part, part.Receipt("o"), closed.Receipt("o"))
}
