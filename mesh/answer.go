package mesh

import "slices"

// Answer is a three-valued result: yes, no or unknown.
type Answer string

// The values of Answer.
const (
	Yes     Answer = "yes"
	No      Answer = "no"
	Unknown Answer = "unknown"
)

// AnswerOf converts a boolean.
func AnswerOf(yes bool) Answer {
	if yes {
		return Yes
	}
	return No
}

// All is the three-valued AND of answers.
func All(answers ...Answer) Answer {
	switch {
	case slices.Contains(answers, No):
		return No
	case slices.Contains(answers, Unknown):
		return Unknown
	default:
		return Yes
	}
}

// Not swaps yes and no.
func Not(answer Answer) Answer {
	switch answer {
	case Yes:
		return No
	case No:
		return Yes
	default:
		return answer
	}
}
