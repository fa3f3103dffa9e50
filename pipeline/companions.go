package pipeline

import (
	"cmp"
	"context"
	"slices"

	"github.com/sluice-dev/sluice/companions"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/strimzi"
	"github.com/sluice-dev/sluice/internal/strimzinet"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// ObjectLookup reports whether there is an object of that kind and name, even if it is
// described in several ways, so that nothing else is known of it.
type ObjectLookup func(kind surroundings.Kind, namespace, name string) bool

// ObjectCompanions is what belongs beside an object.
type ObjectCompanions struct {
	// Object names the object.
	Object verdict.Object
	// Recognised is false when the object is none of Sluice's business; all else is
	// empty then.
	Recognised bool
	// Missing are the objects that are to be written, and Left says of the others why not.
	Missing []companions.Companion
	Left    []verdict.Skip
}

// Client is a workload that may dial others.
type Client = links.Client

// Address is whom it dials.
type Address = links.Address

// Files is what documents tell beyond the surroundings.
type Files struct {
	Described ObjectLookup
	// Clients are the workloads among them, and AllClients says that there are no others.
	Clients    []*Client
	AllClients bool
	// Expose is where clients outside of the mesh are to find brokers, if somebody has asked for it.
	Expose *workload.Exposure
}

// described is what lies around a workload, and what documents tell beyond that.
type described struct {
	surroundings.Surroundings
	files *Files
}

func (a described) Described(kind surroundings.Kind, namespace, name string) bool {
	return a.files.Described(kind, namespace, name)
}

func (a described) Clients() []*Client { return a.files.Clients }
func (a described) AllClients() bool   { return a.files.AllClients }

func (a described) Expose() *workload.Exposure { return a.files.Expose }

// Client reads whom the pods of an object may dial; nil for one without pods. A KafkaConnect,
// KafkaMirrorMaker2 or KafkaBridge has the pods that Strimzi creates for it.
func (p *Pipeline) Client(ctx context.Context, request Request) *Client {
	object := surroundings.Object{Root: request.Root, Document: request.Document}
	if m := strimzi.Describe(ctx, object, request.Namespace, p.surroundings); m != nil && len(m.Nodes()) == 0 && len(m.Groups) > 0 {
		return strimzinet.Client(ctx, m, strimzinet.End(ctx, m, m.Groups[0], p.surroundings), p.surroundings)
	}
	end := links.NewEnd(ctx, object, request.Namespace, p.surroundings)
	if end == nil {
		return nil
	}
	return links.NewClient(ctx, end, p.catalogue.Recognise(ctx, request.Root, request.Namespace, p.surroundings), p.surroundings)
}

// ObjectCompanions finds the companions of an object, as it is written.
func (p *Pipeline) Beside(ctx context.Context, request Request, files *Files) ObjectCompanions {
	w := p.catalogue.Recognise(ctx, request.Root, request.Namespace, p.surroundings)
	if w == nil {
		return p.besideResource(ctx, request, files)
	}
	return besideOf(w.Object, companions.Of(ctx, w, described{p.around(ctx, w), files}), request.Document)
}

// besideResource finds the companions of an operator's resource.
func (p *Pipeline) besideResource(ctx context.Context, request Request, files *Files) ObjectCompanions {
	object := workload.Identify(request.Root)
	resource := operators.ReadResource(request.Root)
	if resource == nil {
		return ObjectCompanions{Object: object}
	}
	object.Namespace = cmp.Or(object.Namespace, request.Namespace)
	around := p.surroundings
	if m := strimzi.Describe(ctx, surroundings.Object{Root: request.Root}, request.Namespace, around); m != nil {
		around = surroundings.With(around, missingServices(ctx, m, around)...)
	}
	beside := besideOf(object, companions.OfResource(ctx, resource, object, described{around, files}), request.Document)
	beside.Recognised = len(beside.Missing)+len(beside.Left) > 0
	return beside
}

// besideOf says where what is left is written.
func besideOf(object verdict.Object, found companions.Companions, in *document.Document) ObjectCompanions {
	beside := ObjectCompanions{Object: object, Recognised: true, Missing: found.Missing}
	for _, left := range found.Left {
		skip := verdict.Skip{
			Reason: left.Reason, Message: left.Message, Object: object,
			Location: locate(script.At(left.Near), cmp.Or(left.In.Document, in)),
		}
		if left.In.Root != nil {
			skip.Object = workload.Identify(left.In.Root)
			skip.Object.Namespace = cmp.Or(skip.Object.Namespace, object.Namespace)
		}
		beside.Left = append(beside.Left, skip)
	}
	return beside
}

// missing finds the same for the rules, as it is to be written. It is asked of the workload
// before the mutators, so that the fix of a finding is what sluice companions writes. The
// DestinationRule of a Service that is missing, too, comes with the Service: there is nothing
// else yet of which it could be missed.
func (p *Pipeline) missing(ctx context.Context, w *workload.Workload, around surroundings.Surroundings, files *Files) ([]facts.Companion, error) {
	if files == nil {
		return nil, nil
	}
	return factsOf(w.Object, companions.Of(ctx, w, described{around, files}).Missing)
}

// missingBeside is missing for an operator's resource.
func (p *Pipeline) missingBeside(ctx context.Context, request *Request) ([]facts.Companion, error) {
	if request.Complete == nil {
		return nil, nil
	}
	beside := p.besideResource(ctx, *request, request.Complete)
	return factsOf(beside.Object, beside.Missing)
}

// factsOf is what rules know of missing companions.
func factsOf(owner verdict.Object, found []companions.Companion) ([]facts.Companion, error) {
	all := make([]facts.Companion, 0, len(found))
	for i := range found {
		text, err := found[i].YAML(owner)
		if err != nil {
			return nil, err
		}
		one := facts.Companion{Reason: found[i].Reason, Object: found[i].Object, Text: string(text)}
		service := slices.IndexFunc(all, func(other facts.Companion) bool {
			return other.Reason == verdict.CompanionService && other.Object.Name == one.Object.Name
		})
		if service >= 0 && one.Reason == verdict.CompanionDestinationRule {
			all[service].Text += "---\n" + one.Text
			continue
		}
		// What leads clients outside to the brokers is of use as a whole.
		way := slices.IndexFunc(all, func(other facts.Companion) bool { return other.Reason == verdict.CompanionExposed })
		if way >= 0 && one.Reason == verdict.CompanionExposed {
			all[way].Text += "---\n" + one.Text
			continue
		}
		all = append(all, one)
	}
	return all, nil
}
