package tokenfacts

import (
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/model/broker"
)

const validatorSubject facts.Subject = "oauth-listener"

// ValidatorClass describes a listener for the tokens of any issuer. One that verifies nothing may name none.
var ValidatorClass = facts.Class{
	Subjects: []facts.Subject{validatorSubject},
	Meaning:  "a listener of a Kafka node, or in an operator's resource, that enables OAUTHBEARER for the tokens of any issuer",
	Table: []facts.Row{
		facts.Text("subject", []string{string(validatorSubject)},
			"the subject name",
			func(*validator) any { return string(validatorSubject) }, (*validator).place),
		facts.Text("listener", nil,
			"the name of the listener",
			func(v *validator) any { return v.Listener.Name }, (*validator).place),
		facts.Text("token_signature", []string{"verified", "unsecured", "no-keys", "client-validator", "skipped", "unknown-version", "unknown"},
			"whether it verifies signatures, or else why not: Kafka's unsecured handler, no key URL, the validator for clients, or a Kafka version whose default validator skips them",
			func(v *validator) any { return string(v.Validator.Signature(v.versions)) }, (*validator).place),
		facts.Text("conflicting_option", nil,
			"the JAAS option with a bearer token that Strimzi's handler rejects alongside oauth.client.id; empty if there is none",
			func(v *validator) any { return v.Validator.Conflict }, (*validator).place),
	},
}

type validator struct {
	listener
	versions []string
}

func validators(in facts.Home, config *broker.Config) (all []facts.Instance) {
	for _, l := range config.ListenersWhere(func(l *broker.Listener) bool { return l.Validator != nil }) {
		all = append(all, &validator{listener{Home: in, Listener: l}, config.Versions})
	}
	return all
}

func (v *validator) Named() facts.Subject { return validatorSubject }
func (v *validator) place() facts.Place   { return v.placeOf(v.Validator.At) }
