reasons:
  - code: rule/failed
    outcome: skip
    title: A rule could not be evaluated
    why: >-
      The rule failed, timed out or used too much memory; the message shows which. Its result is unknown, so it cannot
      deny the object. All other rules were evaluated. A rule that was stopped is skipped for a minute.
    do: >-
      For a custom rule, reproduce the failure by running sluice check --policy on the manifest, and run its tests with
      sluice policies test. For a built-in rule, please report a bug.
  - code: rule/known
    outcome: skip
    title: The finding is in the baseline
    why: >-
      The report passed with --baseline has a finding of the same rule on the same object, about the same clients,
      principals, ports or other subjects, and at no lower severity. sluice check only reports and fails on new
      findings.
    do: Fix it when you can. Regenerate the baseline periodically, so that fixed findings cannot return unnoticed.
  - code: rule/off
    outcome: skip
    title: A disabled rule would have reported a finding
    why: The settings disable the rule, globally or for this namespace. The message names the key.
    do: >-
      No action is needed if this is intended. To keep the finding in reports and metrics without a warning, use the
      action audit instead of off.
  - code: rule/waived
    outcome: skip
    title: The finding is waived
    why: >-
      An unexpired waiver covers the finding, in the annotation sluice.dev/waive on the object or its pod, or in the
      settings. The message shows its reason and expiry date.
    do: >-
      No action is needed until the waiver expires. sluice waivers lists all waivers in the manifests and the findings
      that they suppress.
  - code: rule/waiver-expired
    outcome: skip
    title: A waiver has expired
    why: The waiver's expiry date has passed in UTC, so the finding is reported again.
    do: Fix the finding and remove the waiver, or renew it with a new date and an up-to-date reason.
  - code: rule/waiver-malformed
    outcome: skip
    title: A waiver is malformed and has no effect
    why: >-
      The annotation sluice.dev/waive holds a YAML list. Each entry needs a rule, a reason and an expiry date, and can
      name a container. An entry that is incomplete or names an unknown rule is ignored; the other entries still apply.
    do: >-
      Fix the problem in the message. For example: [{rule: mesh/host-port, container: kafka, reason: legacy clients,
      expires: 2027-01-31}].
  - code: rule/waiver-refused
    outcome: skip
    title: The rule cannot be waived
    why: The finding puts other teams at risk, or its harm is immediate. The rule's documentation explains why.
    do: >-
      Fix the finding. Sluice's administrators can also disable the rule in the settings, where the decision is visible.
