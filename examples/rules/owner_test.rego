package acme_test

import data.acme
import data.sluice.clean

broker(labels) := object.union(clean.broker, {"object": {"metadata": {"name": "kafka", "labels": labels}}})

test_broker_without_owner_is_reported if count(acme.findings) == 1 with input as broker({})

test_broker_with_owner_passes if count(acme.findings) == 0 with input as broker({"owner": "shop"})
