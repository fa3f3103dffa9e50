// Package pipeline is the one way through Sluice: recognise, mutate, recognise
// again, judge. The webhook and the command line both go through it, which is why
// they agree.
package pipeline

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"gomodules.xyz/jsonpatch/v2"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/mutators"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Pipeline reviews objects. It is safe for concurrent use.
type Pipeline struct {
	settings     settings.Settings
	catalogue    workload.Recogniser
	surroundings surroundings.Surroundings
	mutators     mutators.Mutator
	engine       *policies.Engine
}

// New returns a pipeline that asks around for what lies outside the objects.
func New(s settings.Settings, around surroundings.Surroundings) *Pipeline {
	return (&Pipeline{mutators: mutators.All(), engine: policies.New()}).With(s, around)
}

// With returns a pipeline that decides by other settings, and judges by the same rules.
func (p *Pipeline) With(s settings.Settings, around surroundings.Surroundings) *Pipeline {
	around = surroundings.WithTrustDomain(around, s.Identity.TrustDomain)
	return &Pipeline{settings: s, catalogue: workload.By(s.Catalogue()), surroundings: around, mutators: p.mutators, engine: p.engine}
}

// Use judges by the rules of bundles, too, in the place of those that were used before.
func (p *Pipeline) Use(bundles ...*policies.Bundle) { p.engine.Use(bundles...) }

// around answers what lies around a workload, by the mesh that its pods belong to.
func (p *Pipeline) around(ctx context.Context, w *workload.Workload) surroundings.Surroundings {
	namespace, known := p.surroundings.Namespace(ctx, w.Object.Namespace)
	revision := mesh.RevisionOf(w.Pod, namespace.Labels)
	if revision == "" && known != surroundings.Found {
		return p.surroundings // it may be any
	}
	return surroundings.OfRevision(ctx, p.surroundings, revision)
}

// Names are what settings may name.
func Names() settings.Names {
	return settings.Names{Mutators: mutators.InSettings(), Templates: mutators.OfTemplatesAlone(), Rules: policies.Names}
}

// Request is one object to review.
type Request struct {
	// Root is the object. The mutators change it in place, unless an operator writes it:
	// then what will become of its pods is only computed.
	Root *document.Node
	// Document is where the object is written; nil for one that came through the
	// API server, whose statements then carry no location.
	Document *document.Document
	// Namespace is the namespace that the object will be in when its metadata does
	// not say, as in an admission review.
	Namespace string
	// SkipMutators leaves the object as it is written.
	SkipMutators bool
	// SkipRules leaves the object unjudged.
	SkipRules bool
	// Facts asks for what the rules read.
	Facts bool
	// Complete are the documents under review, if somebody says that with their context they
	// show all there is. What sluice companions would write is then missing, and rules say so.
	// It is nil in a cluster, where objects are created one after the other.
	Complete *Files
	// Endings are the connections between the documents that certainly end, if somebody has looked
	// for them.
	Endings BlockedConnections
	// Creating says that a cluster is only creating the object: what belongs beside it may come
	// next, so that it is not missing yet.
	Creating bool
	// Istio is the version of the proxies that pods will get, such as 1.29, if somebody says
	// so: what only they decide is then written before they are there.
	Istio string
	// Predict applies mesh identity as the webhook will after sidecar injection. The patched tree is
	// for inspection only.
	Predict bool
	// Zoneless says that the cluster has written no zone onto Sluice's own pod.
	Zoneless bool
	// Summarise leaves an annotation with the codes on the object, which has to be a
	// pod.
	Summarise bool
}

// editor edits the object, or a copy of it.
func (r *Request) editor(root *document.Node) *document.Editor {
	if root != r.Root || r.Document == nil || r.SkipRules {
		return document.NewEditor(root)
	}
	return r.Document.Editor(root) // the fixes of findings are about what is written
}

// Result is what came of a request.
type Result struct {
	// Object names the object.
	Object verdict.Object
	// Recognised is false when the object is none of Sluice's business; all else is
	// empty then.
	Recognised bool
	// Overlooked is what an object of a file may be that is not recognised; nil without a sign.
	Overlooked *workload.Overlooked
	// Verdict is all that is to be said.
	Verdict verdict.Verdict
	// Controlled says that a controller made the object, and nobody reads its warnings.
	Controlled bool
	// Waivers are those that the object has, or that the settings have for it.
	Waivers []*Waived
	// Sheets are what the rules read, if somebody asked for it.
	Sheets []facts.Sheet
	// Operations are the patch, in order; empty when nothing was changed.
	Operations []jsonpatch.Operation
	// IdentityLoss explains why admission denies the object's pods for lack of mesh identity. It is
	// empty if it admits them, and with SkipRules.
	IdentityLoss string
	// DeniedForIdentity is true if admission denies the object itself for that reason.
	DeniedForIdentity bool
}

// Review takes one object through. An error means that the rules could not be
// evaluated; the result then holds everything else, and the object is patched.
func (p *Pipeline) Review(ctx context.Context, request Request) (Result, error) {
	w := p.catalogue.Recognise(ctx, request.Root, request.Namespace, p.surroundings)
	if w == nil {
		return p.withoutProcess(ctx, &request)
	}
	around := p.around(ctx, w)
	statement := writer{object: w.Object, document: request.Document}
	result := Result{Object: w.Object, Recognised: true}
	misdeclared := misdeclared(request.Root, w)
	result.Verdict.Skips = statement.skips(misdeclared)
	missing, err := p.missing(ctx, w, around, request.Complete)
	if err != nil {
		return result, err
	}

	widening := p.widening(ctx, &request, w, around)
	root, patched, awaitsIdentity := request.Root, false, false
	if !request.SkipMutators {
		owner := w.WrittenBy()
		if owner != nil {
			root = root.Copy()
			w = p.catalogue.Recognise(ctx, root, request.Namespace, around)
		}
		editor := request.editor(root)
		review := mutators.NewReview(w, editor, &p.settings, around, w.Object.Namespace)
		review.Skips, review.Complete, w.Creating = misdeclared, request.Complete != nil, request.Creating
		review.Istio, review.Zoneless = request.Istio, request.Zoneless
		if request.Predict {
			review.Predict(p.identityChecker(&request, around).ProxyImage(ctx, w))
		}
		p.mutators.Mutate(ctx, review)
		if request.Summarise {
			mutators.Summarise(ctx, review, true)
		}
		if owner != nil {
			review.LeaveTo(owner)
		} else {
			result.Operations = editor.Operations()
		}
		patched = len(editor.Operations()) > 0
		awaitsIdentity = slices.ContainsFunc(review.Skips, func(skip mutators.Skip) bool { return skip.Reason == verdict.PrincipalNoProxy })
		result.Verdict.Changes = statement.changes(review.Changes)
		result.Verdict.Skips = statement.skips(review.Skips)
	}
	if request.SkipRules {
		return result, nil
	}
	if patched {
		// The rules judge what will run, so they see the patched tree.
		if w = p.catalogue.Recognise(ctx, root, request.Namespace, around); w == nil {
			return result, fmt.Errorf("%s is no longer recognised after its own patch", result.Object)
		}
	}
	if membership := w.InMesh(ctx, around); request.SkipMutators && membership.Answer == mesh.No {
		result.Verdict.Skips = append(result.Verdict.Skips, statement.skips([]mutators.Skip{mutators.OutsideMesh(membership)})...)
	}
	w.Creating, w.AwaitsIdentity = request.Creating, awaitsIdentity
	identity := p.checkIdentity(ctx, &request, w, around)
	problems := slices.Concat(request.Endings.of(request.Root, w.Object), identity.Problems, widening)
	if request.Facts {
		result.Sheets = append(policies.Facts(ctx, w, around, missing...), policies.FactsOf(problems)...)
	}
	findings, err := p.engine.Judge(ctx, w, around, missing...)
	more, failed := p.engine.JudgeEach(ctx, problems)
	findings, err = append(findings, more...), errors.Join(err, failed)
	p.judged(&result, findings, request.Root, w, statement)
	result.recordIdentity(identity)
	if err != nil {
		result.Verdict.Skips = append(result.Verdict.Skips, statement.failed(err, request.Root))
		return result, fmt.Errorf("judging %s: %w", result.Object, err)
	}
	return result, nil
}

// withoutProcess is what comes of an object that runs neither Kafka nor ZooKeeper: rules
// may judge its kind all the same.
func (p *Pipeline) withoutProcess(ctx context.Context, request *Request) (Result, error) {
	result := Result{Object: workload.Identify(request.Root)}
	misdeclared := misdeclared(request.Root, nil)
	if misdeclared != nil {
		result.Recognised = true
		result.Object.Namespace = cmp.Or(result.Object.Namespace, request.Namespace)
		result.Verdict.Skips = writer{result.Object, request.Document}.skips(misdeclared)
	} else if request.Document != nil {
		result.Overlooked = p.catalogue.Overlooked(ctx, request.Root, request.Namespace, p.surroundings)
	}
	if request.Summarise {
		editor := document.NewEditor(request.Root)
		pod := &workload.Workload{Root: request.Root, Pod: request.Root, Sidecar: mesh.FindSidecar(request.Root)}
		review := mutators.NewReview(pod, editor, &p.settings, p.surroundings, request.Namespace)
		review.Skips = misdeclared
		mutators.Summarise(ctx, review, false)
		result.Operations = editor.Operations()
	}
	widening := p.resourceWidening(ctx, request, cmp.Or(result.Object.Namespace, request.Namespace))
	p.resource(ctx, request, &result)
	if request.SkipRules {
		return result, nil
	}
	named := result.Object
	named.Namespace = cmp.Or(named.Namespace, request.Namespace)
	identity := p.checkObjectIdentity(ctx, request, named.Namespace)
	problems := slices.Concat(request.Endings.of(request.Root, named), identity.Problems, widening)
	missing, err := p.missingBeside(ctx, request)
	if err != nil {
		return result, err
	}
	if request.Facts {
		result.Sheets = append(policies.ObjectFacts(ctx, request.Root, request.Namespace, p.surroundings, missing...), policies.FactsOf(problems)...)
	}
	findings, judged, err := p.engine.JudgeObject(ctx, request.Root, request.Namespace, p.surroundings, missing...)
	if !judged && len(problems) == 0 {
		return result, nil
	}
	more, failed := p.engine.JudgeEach(ctx, problems)
	findings, err = append(findings, more...), errors.Join(err, failed)
	result.Object = named
	statement := writer{result.Object, request.Document}
	p.judged(&result, findings, request.Root, nil, statement)
	result.recordIdentity(identity)
	if err != nil {
		result.Verdict.Skips = append(result.Verdict.Skips, statement.failed(err, request.Root))
		err = fmt.Errorf("judging %s: %w", result.Object, err)
	}
	said := len(result.Verdict.Findings)+len(result.Verdict.Skips) > 0
	result.Recognised = result.Recognised || said || configures(request.Root)
	return result, err
}

// configures reports whether an object that is judged is about Kafka or ZooKeeper by its kind.
// Roles, and pods that run neither, are looked at for what they may do to them, and are
// Sluice's business when there is something to say.
func configures(root *document.Node) bool {
	return workload.Outline(root, "") == nil && surroundings.KindOf(root).Group != "rbac.authorization.k8s.io"
}

// resource changes an operator's resource, which only files have: the webhook is not sent
// any.
func (p *Pipeline) resource(ctx context.Context, request *Request, result *Result) {
	if request.SkipMutators || request.Summarise {
		return
	}
	resource := operators.ReadResource(request.Root)
	if resource == nil {
		return
	}
	result.Recognised = true
	result.Object.Namespace = cmp.Or(result.Object.Namespace, request.Namespace)
	editor := request.editor(request.Root)
	changes, skips := mutators.Resource(ctx, resource, request.Root, editor, &p.settings, p.surroundings, result.Object.Namespace, request.Istio)
	statement := writer{result.Object, request.Document}
	result.Operations = editor.Operations()
	result.Verdict.Changes = append(result.Verdict.Changes, statement.changes(changes)...)
	result.Verdict.Skips = append(result.Verdict.Skips, statement.skips(skips)...)
}

// misdeclared says what is wrong with what the pod of an object says of itself.
func misdeclared(root *document.Node, w *workload.Workload) []mutators.Skip {
	m := workload.Misdeclared(root, w)
	if m == nil {
		return nil
	}
	return []mutators.Skip{{Reason: m.Reason, Message: m.Message, Near: script.At(m.Near)}}
}
