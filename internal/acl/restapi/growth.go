package restapi

import (
	"slices"

	"github.com/sluice-dev/sluice/access"
)

// This file compares permissions with the rules that a policy has for the same principals.

// draftOf returns a draft whose rules are not assembled, so that it has no limit.
func (a *API) draftOf(permissions []access.Binding) *Draft {
	d := a.NewDraft()
	for _, b := range permissions {
		d.grants.add(b)
	}
	clear(d.compiled)
	return d
}

// ownRules returns the JSON of each principal's rules, as in compiled.text.
func (p *Policy) ownRules() map[string]string {
	rules := map[string][]Rule{}
	for _, r := range p.Rules {
		for _, f := range r.From {
			for _, name := range f.Source.Principals {
				rules[spiffe+name] = append(rules[spiffe+name], r)
			}
		}
	}
	texts := map[string]string{}
	for principal, own := range rules {
		texts[principal] = textOf(own)
	}
	return texts
}

// textOf returns the JSON of rules without their sources.
func textOf(rules []Rule) string {
	rules = slices.Clone(rules)
	for i := range rules {
		rules[i].From = nil
	}
	return jsonOf(rules)
}

// Changed returns the principals to which the permissions would give other rules than the policy has.
func (p *Policy) Changed(permissions []access.Binding) map[string]bool {
	d, before, changed := p.draftOf(permissions), p.ownRules(), map[string]bool{}
	for _, principal := range d.grants.Principals() {
		changed[principal] = d.compile(principal).text != before[principal]
	}
	return changed
}

// Outgrown returns the keys whose permissions alone take more rules or bytes than their principals have now.
func (p *Policy) Outgrown(permissions map[string][]access.Binding) map[string]bool {
	before, grew := p.ownRules(), map[string]bool{}
	for key, own := range permissions {
		grew[key] = !p.draftOf(own).fitsIn(before)
	}
	return grew
}

func (d *Draft) fitsIn(before map[string]string) bool {
	had, needs := map[string]bool{}, map[string]bool{}
	for _, principal := range d.grants.Principals() {
		had[before[principal]], needs[d.compile(principal).text] = true, true
	}
	bytes := func(texts map[string]bool) (sum int) {
		for text := range texts {
			sum += len(text)
		}
		return sum
	}
	return len(needs) <= len(had) && bytes(needs) <= bytes(had)
}
