package pipeline

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/waivers"
	"github.com/sluice-dev/sluice/workload"
)

// Waived is a waiver from an object's annotation or the settings, together with its effect.
type Waived struct {
	waivers.Waiver
	// Code is the reason code of its skip: waived, expired, refused or malformed. It is empty for
	// an idle waiver.
	Code verdict.Code
	// Why describes the problem, or is empty for a valid waiver.
	Why string
	// Location is the annotation's position. It is zero if BySettings is true.
	Location   verdict.Location
	BySettings bool
	// Hides lists the findings that the waiver suppresses or would suppress.
	Hides []verdict.Finding
}

// State returns "holds", "idle" (no finding matches), "expired", "refused" or "malformed".
func (w *Waived) State(now time.Time) string {
	switch {
	case w.Code == verdict.WaiverMalformed:
		return "malformed"
	case w.Code == verdict.WaiverRefused:
		return "refused"
	case w.Expired(now):
		return "expired"
	case w.Code == verdict.RuleWaived:
		return "holds"
	default:
		return "idle"
	}
}

// waiversFor returns the waivers from the object, its pod (which may be nil) and the settings.
func (p *Pipeline) waiversFor(root, pod *document.Node, object verdict.Object, locations locator) []*Waived {
	var all []*Waived
	for _, at := range waiverAnnotations(root, pod) {
		location := locations.location(script.At(at))
		read, errs := waivers.Parse(at.Text(), p.hasRule)
		if at.Kind != document.String {
			errs = []*waivers.Error{{Line: 1, Column: 1, Err: errors.New("the value must be a string; write the list as a block scalar with |")}}
		}
		for _, waiver := range read {
			all = append(all, &Waived{Waiver: waiver, Location: location})
		}
		for _, problem := range errs {
			all = append(all, &Waived{
				Code: verdict.WaiverMalformed, Location: location,
				Why: fmt.Sprintf("ignoring a malformed waiver: %s, line %d: %v", waivers.Annotation, problem.Line, problem),
			})
		}
	}
	for _, waiver := range p.settings.Waivers {
		if waiver.Namespace != "" && waiver.Namespace != object.Namespace {
			continue
		}
		if waiver.Name == "" || slices.Contains(namesOf(root), waiver.Name) {
			all = append(all, &Waived{Waiver: waiver, BySettings: true})
		}
	}
	return all
}

// namesOf returns the names by which the settings may refer to an object: its own and its
// controller's.
func namesOf(root *document.Node) []string {
	names := []string{root.At("metadata", "name").Text()}
	if controller := workload.ControllerOf(root); controller != nil {
		names = append(names, controller.Get("name").Text(), workload.OwnerOf(root).Name)
	}
	return names
}

// waiverAnnotations returns the waiver annotations of an object and its pod template.
func waiverAnnotations(root, pod *document.Node) []*document.Node {
	var all []*document.Node
	for _, holder := range []*document.Node{root, pod} {
		if at := holder.At("metadata", "annotations", waivers.Annotation); at != nil && !slices.Contains(all, at) {
			all = append(all, at)
		}
	}
	return all
}

func (p *Pipeline) hasRule(id string) bool {
	_, ok := p.engine.Lookup(id)
	return ok
}

// waive records a finding on the waivers that cover it, and reports whether one of them suppresses
// it.
func (p *Pipeline) waive(all []*Waived, finding *verdict.Finding, found *policies.Finding, now time.Time) (hidden bool) {
	for _, w := range all {
		if w.Code == verdict.WaiverMalformed || !w.Covers(found.Rule, found.Container) {
			continue
		}
		w.Hides = append(w.Hides, *finding)
		switch {
		case found.Unwaivable != "":
			w.Code, w.Why = verdict.WaiverRefused, w.Rule+" cannot be waived: "+found.Unwaivable
		case !w.BySettings && p.ForbidsAnnotations(found.Rule):
			w.Code, w.Why = verdict.WaiverRefused, w.Rule+" cannot be waived in an annotation, because the setting actions.forbidWaiverAnnotations lists it; ask for a waiver in the settings"
		case w.Expired(now):
			w.Code, w.Why = verdict.WaiverExpired, "the waiver for "+w.Rule+" expired on "+w.Expires+" and no longer applies"
		default:
			w.Code = verdict.RuleWaived
			hidden = true
		}
	}
	return hidden
}

// waived returns a skip for each waiver, except idle ones.
func (w locator) waived(all []*Waived) []verdict.Skip {
	var skips []verdict.Skip
	for _, waiver := range all {
		if waiver.Code == "" {
			continue
		}
		skip := verdict.Skip{Reason: waiver.Code, Message: waiver.Why, Location: waiver.Location, Object: w.object}
		if waiver.Code == verdict.RuleWaived {
			skip.Message = fmt.Sprintf("%s is waived until %s: %s. Suppressed: %s", waiver.Rule, waiver.Expires, waiver.Reason, waiver.Hides[0].Message)
			if more := len(waiver.Hides) - 1; more > 0 {
				skip.Message += fmt.Sprintf(", and %d more", more)
			}
		}
		if waiver.BySettings {
			skip.Location = waiver.Hides[0].Location
		}
		skips = append(skips, skip)
	}
	return skips
}

// ForbidsAnnotations reports whether only the settings can waive a rule.
func (p *Pipeline) ForbidsAnnotations(rule string) bool {
	return slices.ContainsFunc(p.settings.Actions.ForbidWaiverAnnotations, func(name string) bool { return name == rule || strings.HasPrefix(rule, name+"/") })
}
