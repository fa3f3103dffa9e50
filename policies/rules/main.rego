# Evaluates the rules against the output of `sluice facts -o json`, using OPA or conftest
# instead of Sluice:
#
#   opa eval -d policies/rules -i facts.json data.main.findings
#   conftest test -p policies/rules facts.json
package main

# sheets has one entry per subject. conftest passes each entry as a separate input.
sheets := input if is_array(input)

sheets := [input] if is_object(input)

findings contains finding if {
	some sheet in sheets
	some group
	some result in data.sluice[group].findings with input as sheet.input
	severity := object.get(result, "severity", sheet.rules[result.rule])
	finding := object.union(result, {"object": sheet.object, "severity": severity})
}

deny contains {"msg": message(finding)} if {
	some finding in findings
	finding.severity == "error"
}

warn contains {"msg": message(finding)} if {
	some finding in findings
	finding.severity != "error"
}

message(finding) := sprintf("%s %s: %s [%s]", [finding.object.kind, finding.object.name, finding.message, finding.rule])
