package connections

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/pipeline"
)

// probeOptions holds the flags of --probe.
type probeOptions struct{ enabled bool }

// probeHelp is the part of the command's help about --probe.
const probeHelp = ""

// observation is the result of a probe, and the field "observed" of the JSON output.
type observation struct {
	Answer mesh.Answer `json:"answer"`
}

func (q *options) addProbeFlags(*cobra.Command) {}

// checkProbeFlags rejects --probe for a question that cannot be probed.
func (q *options) checkProbeFlags([]string) error { return nil }

// observe probes the connection from a pod of the member.
func (q *options) observe(context.Context, *pipeline.Member, *pipeline.Connection) (*observation, error) {
	return &observation{mesh.Unknown}, nil
}

// writeObservation prints an observation below the predicted steps.
func (q *options) writeObservation(*observation, *pipeline.Connection) error { return nil }
