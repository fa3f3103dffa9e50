package sluice.security

# METADATA
# title: A listener for service account tokens has no audience of its own
# description: |
#   The audience keeps a token for one service from working at another. Without it, any service
#   that receives a pod's token can use Kafka as that pod, and a broker can use the tokens of its
#   clients on the API server.
# custom:
#   rule: security/token-audience
#   severity: error
#   subjects: [token-listener]
#   modes: [sidecar, ambient, none]
#   about: [token_audience]
#   since: "0.3"
#   proves: open-access
#   symptom: |
#     Audience (aud) claim [kafka] present in the JWT but no expected audience value(s) were provided to the JWT Consumer.
#   signs:
#     - 'present in the JWT but no expected audience value'
#   cause: |
#     Strimzi's handler accepts any audience unless it is told to check it. Kafka's own handler
#     instead rejects every token that has an audience, as all service account tokens do.
#   fix: |
#     Give each client a projected token for an audience such as kafka, and then require it on the
#     listener. For Kafka's handler, set sasl.oauthbearer.expected.audience=kafka. For Strimzi's,
#     add oauth.custom.claim.check="@.aud anyof ['kafka']" to its JAAS config, or join that to an
#     existing check with &&.
#   versions: Kafka 3.1 and later, and all versions of Strimzi's OAuth library.
#   source: https://kubernetes.io/docs/concepts/security/service-accounts/#authenticating-credentials
findings contains {
	"rule": "security/token-audience",
	"fact": "token_audience",
	"message": sprintf("listener %s does not check the audience, so it accepts a token that was issued for any other service", [input.listener]),
} if {
	input.token_audience == "ignored"
}

findings contains {
	"rule": "security/token-audience",
	"fact": "token_audience",
	"message": sprintf("listener %s does not set sasl.oauthbearer.expected.audience, so it rejects every service account token", [input.listener]),
} if {
	input.token_audience == "rejected"
}

findings contains {
	"rule": "security/token-audience",
	"fact": "token_audience",
	"severity": "warning",
	"message": sprintf("listener %s accepts the API server's audience, so its clients send tokens that also work there", [input.listener]),
} if {
	input.token_audience == "api-server"
}

findings contains {
	"rule": "security/token-audience",
	"fact": "token_audience",
	"severity": "info",
	"message": sprintf("it is unknown whether listener %s checks the audience; write it as a plain value", [input.listener]),
} if {
	input.token_audience == "unknown"
}
