package mutators

import (
	"cmp"
	"context"
	"fmt"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// byOperator gives the pod of an operator the variable that the operator's resource names for the rack,
// which no field of the resource can take from the pod itself. What else there is to say is said there.
func (r *racking) byOperator(ctx context.Context) {
	owner := r.process.Owner
	variable, written, known := r.awaited(ctx, owner.Rack)
	switch entry := document.EnvEntry(r.process.Container, variable); {
	case known == surroundings.Unknown:
		r.leave(verdict.RackNoRoute, r.process.Container, fmt.Sprintf("the ConfigMap in which %s names the variable for it cannot be seen", owner.Operator))
		return
	case variable == "" && written.Node == nil:
		r.leave(verdict.OperatorOwned, r.process.Container, rackOf(owner))
		return
	case variable == "":
		r.already(written)
	case entry != nil:
		r.already(workload.Setting{Place: script.At(entry)})
	default:
		r.setZone(variable, fmt.Sprintf("container %s now has the zone of its node in %s, where its %s looks for the rack", r.process.Name(), variable, owner.Resource))
		r.warnOfNoZone()
	}
	if r.process.Role == catalogue.Broker {
		r.readClosest()
	}
}

// awaited returns the variable that the operator leaves to somebody else, or what it has written for a
// rack otherwise. It is unknown where the operator's file cannot be read.
func (r *racking) awaited(ctx context.Context, rack *catalogue.RackVariable) (variable string, written workload.Setting, known surroundings.Knowledge) {
	if rack == nil {
		return "", written, surroundings.Absent
	}
	disk := &script.Disk{Pod: r.review.pod(), See: script.NewSight(ctx, r.review.Namespace, r.review.Surroundings)}
	defer disk.Close()
	text, mounted, known := disk.TextAt(r.process.Container, rack.File)
	if text != nil {
		written = workload.ReadSettings(script.ContentOf(text, mounted.Mount))[rack.Property]
	}
	return rack.Of(written.Shape), written, known
}

// rackOf says with which field of its resource an operator gives its processes their rack.
func rackOf(owner *catalogue.Owner) string {
	if fieldOf(owner) == "" {
		return fmt.Sprintf("%s makes this pod out of a %s, which has no field for it", owner.Operator, owner.Resource)
	}
	return fmt.Sprintf("%s makes this pod out of a %s; ask for it in %s of that resource", owner.Operator, owner.Resource, fieldOf(owner))
}

// fieldOf is that field; empty where there is none.
func fieldOf(owner *catalogue.Owner) string {
	return cmp.Or(owner.Fields[workload.RackProperty], owner.Fields[clientRackProperty], owner.Fields["kafka."+clientRackProperty])
}
