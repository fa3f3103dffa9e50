package verdict

// Reason codes for rules and waivers.
const (
	RuleFailed      Code = "rule/failed"
	RuleKnown       Code = "rule/known"
	RuleOff         Code = "rule/off"
	RuleWaived      Code = "rule/waived"
	WaiverExpired   Code = "rule/waiver-expired"
	WaiverMalformed Code = "rule/waiver-malformed"
	WaiverRefused   Code = "rule/waiver-refused"
)

// ruleReasons are sorted by code.
var ruleReasons = []Reason{
	{
		Code: RuleFailed, Outcome: OutcomeSkip,
		Title: "A rule could not be evaluated",
		Why: "The rule failed, timed out or used too much memory; the message shows which. Its result is unknown, so it " +
			"cannot deny the object. All other rules were evaluated. A rule that was stopped is skipped for a minute.",
		Do: "For a custom rule, reproduce the failure by running sluice check --policy on the manifest, and run its tests with sluice policies test. For a built-in rule, please report a bug.",
	},
	{
		Code: RuleKnown, Outcome: OutcomeSkip,
		Title: "The finding is in the baseline",
		Why: "The report passed with --baseline has a finding of the same rule on the same object, about the same " +
			"clients, principals, ports or other subjects, and at no lower severity. sluice check only reports and fails on new findings.",
		Do: "Fix it when you can. Regenerate the baseline periodically, so that fixed findings cannot return unnoticed.",
	},
	{
		Code: RuleOff, Outcome: OutcomeSkip,
		Title: "A disabled rule would have reported a finding",
		Why:   "The settings disable the rule, globally or for this namespace. The message names the key.",
		Do:    "No action is needed if this is intended. To keep the finding in reports and metrics without a warning, use the action audit instead of off.",
	},
	{
		Code: RuleWaived, Outcome: OutcomeSkip,
		Title: "The finding is waived",
		Why: "An unexpired waiver covers the finding, in the annotation sluice.dev/waive on the object or its pod, or in the " +
			"settings. The message shows its reason and expiry date.",
		Do: "No action is needed until the waiver expires. sluice waivers lists all waivers in the manifests and the findings that they suppress.",
	},
	{
		Code: WaiverExpired, Outcome: OutcomeSkip,
		Title: "A waiver has expired",
		Why:   "The waiver's expiry date has passed in UTC, so the finding is reported again.",
		Do:    "Fix the finding and remove the waiver, or renew it with a new date and an up-to-date reason.",
	},
	{
		Code: WaiverMalformed, Outcome: OutcomeSkip,
		Title: "A waiver is malformed and has no effect",
		Why: "The annotation sluice.dev/waive holds a YAML list. Each entry needs a rule, a reason and an expiry date, and " +
			"can name a container. An entry that is incomplete or names an unknown rule is ignored; the other entries still " +
			"apply.",
		Do: "Fix the problem in the message. For example: [{rule: mesh/host-port, container: kafka, reason: legacy clients, expires: 2027-01-31}].",
	},
	{
		Code: WaiverRefused, Outcome: OutcomeSkip,
		Title: "The rule cannot be waived",
		Why:   "The finding puts other teams at risk, or its harm is immediate. The rule's documentation explains why.",
		Do:    "Fix the finding. Sluice's administrators can also disable the rule in the settings, where the decision is visible.",
	},
}
