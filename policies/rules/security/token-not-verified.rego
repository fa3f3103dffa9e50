package sluice.security

# METADATA
# title: A listener does not verify the signatures of tokens
# description: |
#   Any client that reaches the listener can write its own token and become any principal,
#   including a super user. Valid tokens work too, so nothing fails. It is a warning if the Kafka
#   version is unknown and may be an affected one.
# custom:
#   rule: security/token-not-verified
#   severity: error
#   subjects: [oauth-listener]
#   modes: [sidecar, ambient, none]
#   about: [token_signature]
#   since: "0.4"
#   proves: open-access
#   symptom: |
#     org.apache.kafka.common.config.ConfigException: The OAuth validator for the broker requires "sasl.oauthbearer.jwks.endpoint.url" to be configured so that JWT signatures can be verified, but it was not set.
#   signs:
#     - 'to be configured so that JWT signatures can be verified'
#   cause: |
#     Kafka's default handler for OAUTHBEARER accepts unsigned tokens, and a handler is ignored
#     unless its property has the prefixes of both the listener and the mechanism. With the right
#     handler, the default validator of some versions only parses a token. Versions that need a
#     key URL do not start without one.
#   fix: |
#     Set listener.name.NAME.oauthbearer.sasl.server.callback.handler.class to Kafka's
#     OAuthBearerValidatorCallbackHandler, listener.name.NAME.sasl.oauthbearer.jwt.validator.class to
#     BrokerJwtValidator, both of the package org.apache.kafka.common.security.oauthbearer, and
#     sasl.oauthbearer.jwks.endpoint.url to the issuer's keys. Also set the expected issuer and
#     audience, and on Kafka 4 add the URL to the system property
#     org.apache.kafka.sasl.oauthbearer.allowed.urls. First make sure that the clients, and any
#     brokers that use this listener, send tokens of that issuer.
#   versions: |
#     All versions without a handler. Kafka 4.1.0 and 4.1.1 with the default validator
#     (CVE-2026-33557). Kafka 4.1.0 to 4.1.2, 4.2.0, 4.2.1 and 4.3.0 without a key URL (CVE-2026-110985).
#   source: https://kafka.apache.org/community/cve-list/
findings contains {
	"rule": "security/token-not-verified",
	"fact": "token_signature",
	"message": sprintf("listener %s accepts unsigned tokens for any principal: it does not name a secure handler in listener.name.%s.oauthbearer.sasl.server.callback.handler.class", [input.listener, lower(input.listener)]),
} if {
	input.token_signature == "unsecured"
}

findings contains {
	"rule": "security/token-not-verified",
	"fact": "token_signature",
	"message": sprintf("listener %s has no sasl.oauthbearer.jwks.endpoint.url, so the node verifies no signature or does not start, depending on its Kafka version", [input.listener]),
} if {
	input.token_signature == "no-keys"
}

findings contains {
	"rule": "security/token-not-verified",
	"fact": "token_signature",
	"message": sprintf("listener %s uses ClientJwtValidator, which verifies no signature", [input.listener]),
} if {
	input.token_signature == "client-validator"
}

findings contains {
	"rule": "security/token-not-verified",
	"fact": "token_signature",
	"message": sprintf("listener %s verifies no signature, because the default validator of this Kafka version does not (CVE-2026-33557)", [input.listener]),
	"advice": sprintf("Upgrade Kafka, or set listener.name.%s.sasl.oauthbearer.jwt.validator.class=org.apache.kafka.common.security.oauthbearer.BrokerJwtValidator.", [lower(input.listener)]),
} if {
	input.token_signature == "skipped"
}

findings contains {
	"rule": "security/token-not-verified",
	"fact": "token_signature",
	"severity": "warning",
	"message": sprintf("listener %s may verify no signature: the exact Kafka version is unknown, and the default validator of some does not (CVE-2026-33557)", [input.listener]),
	"advice": sprintf("Set listener.name.%s.sasl.oauthbearer.jwt.validator.class=org.apache.kafka.common.security.oauthbearer.BrokerJwtValidator. Versions without that class ignore the property.", [lower(input.listener)]),
} if {
	input.token_signature == "unknown-version"
}

findings contains {
	"rule": "security/token-not-verified",
	"fact": "token_signature",
	"severity": "info",
	"message": sprintf("it is unknown whether listener %s verifies signatures: its handler, validator or key URL cannot be read, or is a third party's class", [input.listener]),
	"advice": "Write these properties as plain values. For a third party's class, check that the listener rejects a token signed by another key.",
} if {
	input.token_signature == "unknown"
}
