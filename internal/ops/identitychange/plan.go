package identitychange

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/sluice-dev/sluice/internal/ops/restart"
	"github.com/sluice-dev/sluice/internal/ops/revision"
	"github.com/sluice-dev/sluice/internal/strs"
)

// Plan is the outcome of a preflight, which changes nothing.
type Plan struct {
	*Target
	// Templates are those that the restarts would roll out. Run requires consent to each.
	Templates revision.Review
	// lockedOut, widened, unknown and notes are what the user consents to.
	lockedOut, widened, unknown, notes []string
	steps                              []step
	// verify checks the final state, and outcome describes it.
	verify  func(context.Context) error
	outcome string
}

type step struct {
	title string
	run   func(context.Context) error
}

func (p *Plan) addStep(run func(context.Context) error, format string, arguments ...any) {
	p.steps = append(p.steps, step{fmt.Sprintf(format, arguments...), run})
}

// add appends a line to a list, once.
func add(list *[]string, format string, arguments ...any) {
	if line := fmt.Sprintf(format, arguments...); !slices.Contains(*list, line) {
		*list = append(*list, line)
	}
}

// Changes reports whether Run would change anything, and so needs consent.
func (p *Plan) Changes() bool { return len(p.steps) > 0 }

// Write prints the preflight's findings and the steps.
func (p *Plan) Write(to io.Writer) error {
	var out strings.Builder
	fmt.Fprintf(&out, "Preflight for Kafka cluster %s\n", p.Target)
	templates := strs.Of(p.Templates.Rollouts, (*revision.Rollout).String)
	for _, section := range []struct {
		title string
		lines []string
	}{
		{"Clients that would be locked out", p.lockedOut}, {"Anonymous access widens", p.widened}, {"Held-back templates that would roll out", templates},
		{"Unknown", p.unknown}, {"Notes", p.notes},
	} {
		if len(section.lines) > 0 {
			fmt.Fprintf(&out, "\n%s:\n  - %s\n", section.title, strings.Join(section.lines, "\n  - "))
		}
	}
	if p.Changes() {
		out.WriteString("\nSteps:\n")
	} else {
		out.WriteString("\nNothing is left to change.\n")
	}
	for i, one := range p.steps {
		fmt.Fprintf(&out, "  %d. %s\n", i+1, one.title)
	}
	_, err := io.WriteString(to, out.String())
	return err
}

// MarshalJSON returns what Write prints.
func (p *Plan) MarshalJSON() ([]byte, error) {
	steps := []string{}
	for _, one := range p.steps {
		steps = append(steps, one.title)
	}
	list := func(lines []string) []string { return append([]string{}, lines...) }
	return json.Marshal(map[string]any{
		"cluster": p.String(), "lockedOut": list(p.lockedOut), "widened": list(p.widened), "unknown": list(p.unknown), "notes": list(p.notes),
		"templates": append([]*revision.Rollout{}, p.Templates.Rollouts...), "steps": steps,
	})
}

// Run carries out the steps and verifies the result.
func (p *Plan) Run(ctx context.Context) error {
	if err := p.Templates.Refusal(); err != nil {
		return err
	}
	for i, one := range p.steps {
		p.say("\nStep %d of %d: %s", i+1, len(p.steps), one.title)
		if err := one.run(ctx); err != nil {
			return fmt.Errorf("step %d: %w\nRun the command again to resume", i+1, err)
		}
	}
	p.say("\nVerifying")
	if err := p.verify(ctx); err != nil {
		return fmt.Errorf("verification failed: %w", err)
	}
	p.say("\n%s", p.outcome)
	return nil
}

// say prints progress. A closed output is no reason to stop between two restarts.
func (t *Target) say(format string, arguments ...any) {
	_, _ = fmt.Fprintf(t.Out, format+"\n", arguments...)
}

// cacheTimeout bounds the wait for something that is normally true at once.
const cacheTimeout = time.Minute

// await observes the cluster until check passes, and returns that observation or the last error.
func (t *Target) await(ctx context.Context, check func(*cluster) error) (*cluster, error) {
	for end := time.Now().Add(cacheTimeout); ; {
		c, err := t.observe(ctx)
		if err == nil {
			err = check(c)
		}
		if err == nil || time.Now().After(end) {
			return c, err
		}
		if stopped := restart.Sleep(ctx, time.Second); stopped != nil {
			return nil, fmt.Errorf("%w: %w", stopped, err)
		}
	}
}
