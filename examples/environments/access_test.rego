package acme_test

import data.acme
import data.sluice.clean

grant(labels) := object.union(clean.acl, {
	"account_namespace": "shop",
	"account_namespace_labels": labels,
	"namespace_labels": `{"environment":"prod"}`,
})

test_same_environment_passes if count(acme.findings) == 0 with input as grant(`{"environment":"prod"}`)

test_other_environment_is_reported if count(acme.findings) == 1 with input as grant(`{"environment":"dev"}`)

test_unlabeled_namespace_is_reported if count(acme.findings) == 1 with input as grant("{}")

test_unknown_namespace_is_reported if count(acme.findings) == 1 with input as grant("unknown")
