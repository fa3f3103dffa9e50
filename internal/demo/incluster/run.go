package incluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/sluice-dev/sluice/internal/ops/install"
)

// The rules of the two Roles.
const (
	checkoutRules = `- {apiGroups: [kafka.sluice.dev], resources: [topics], resourceNames: [orders], verbs: [create, write, read]}
- {apiGroups: [kafka.sluice.dev], resources: [groups], resourceNames: [checkout], verbs: [read]}`
	reportsRules = `- {apiGroups: [kafka.sluice.dev], resources: [topics], resourceNames: [orders], verbs: [write]}`
)

// step is one line of progress. do returns what it observed.
type step struct {
	title string
	do    func(context.Context) (string, error)
}

// Run carries out a plan. It prints each step when it starts, and its outcome when it ends.
func (d *Demo) Run(ctx context.Context, p *Plan, out io.Writer) error {
	var steps []step
	if len(p.previous) > 0 {
		steps = append(steps, step{"Remove the demo", func(ctx context.Context) (string, error) { return "removed", d.remove(ctx, p.previous) }})
	}
	if len(p.installation) > 0 {
		s := &story{Demo: d}
		steps = append(steps,
			step{"Install the webhook and the Roles controller", func(ctx context.Context) (string, error) {
				return "the webhook answers", d.install(ctx, p)
			}},
			step{"Start the broker and the clients checkout and reports", func(ctx context.Context) (string, error) {
				return "the webhook gave the broker mesh identity; the clients have no credentials", d.start(ctx, p)
			}},
			step{"Bind checkout to a Role for the topic orders, and write as checkout", func(ctx context.Context) (string, error) {
				return s.grant(ctx, checkout, checkoutRules)
			}},
			step{"Write as reports, which has no Role", s.deny},
			step{"Bind reports to a Role with this rule, and write again\n      " + reportsRules, func(ctx context.Context) (string, error) {
				return s.grant(ctx, reports, reportsRules)
			}},
			step{"Delete that RoleBinding, and write again", s.revoke},
			step{"Read the topic as checkout", s.readBack},
		)
	}
	for i, each := range steps {
		if _, err := fmt.Fprintf(out, "[%d/%d] %s\n", i+1, len(steps), each.title); err != nil {
			return err
		}
		begin := time.Now()
		outcome, err := each.do(ctx)
		if err != nil {
			return err
		}
		if _, err := fmt.Fprintf(out, "      %s (%s)\n", outcome, time.Since(begin).Round(time.Second)); err != nil {
			return err
		}
	}
	return nil
}

// story holds what the steps with traffic have done so far.
type story struct {
	*Demo
	// accepted lists the records that the broker acknowledged, and binding is the latest RoleBinding.
	accepted []string
	binding  *object
}

func (s *story) attempt(ctx context.Context, pod string) error {
	record := fmt.Sprintf("order %d from %s", len(s.accepted)+1, pod)
	err := s.write(ctx, pod, record)
	if err == nil {
		s.accepted = append(s.accepted, record)
	}
	return err
}

// grant binds a Role, and writes until the controller has applied it.
func (s *story) grant(ctx context.Context, account, rules string) (_ string, err error) {
	var role *object
	if role, s.binding, err = access(account, rules); err != nil {
		return "", err
	}
	if err := s.create(ctx, role, s.binding); err != nil {
		return "", err
	}
	if err := poll(ctx, func() error { return s.attempt(ctx, account) }); err != nil {
		return "", fmt.Errorf("%w; check the controller with: sluice verify -n %s --mutating-configuration %s", err, Namespace, mutatingName)
	}
	return fmt.Sprintf("accepted: %q", s.accepted[len(s.accepted)-1]), nil
}

var errAccepted = errors.New("the broker accepted a record from reports, which has no RoleBinding")

func (s *story) deny(ctx context.Context) (string, error) {
	err := s.attempt(ctx, reports)
	if denied, ok := errors.AsType[deniedError](err); ok {
		return "denied: " + string(denied), nil
	}
	if err == nil {
		return "", errAccepted
	}
	return "", err
}

// revoke deletes the binding of reports, and writes until the controller has removed its ACL.
func (s *story) revoke(ctx context.Context) (outcome string, err error) {
	if err := s.client.Delete(ctx, s.binding); err != nil {
		return "", fmt.Errorf("deleting %s: %w", install.DisplayName(s.binding), err)
	}
	err = poll(ctx, func() (err error) {
		outcome, err = s.deny(ctx)
		return err
	})
	return outcome, err
}

func (s *story) readBack(ctx context.Context) (string, error) {
	records, err := s.read(ctx, checkout, len(s.accepted))
	if err != nil {
		return "", err
	}
	// The consumer also prints notices.
	records = slices.DeleteFunc(records, func(line string) bool { return !slices.Contains(s.accepted, line) })
	if !slices.Equal(records, s.accepted) {
		return "", fmt.Errorf("checkout read %q, but the broker had accepted %q", records, s.accepted)
	}
	return fmt.Sprintf("read: %q", records), nil
}
