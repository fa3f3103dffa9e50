package app

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"gomodules.xyz/jsonpatch/v2"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/report"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Review is how the inputs of one run are reviewed.
type Review struct {
	app      *App
	Pipeline *pipeline.Pipeline
	Settings settings.Settings
	// Described knows of which objects the files speak.
	Described pipeline.ObjectLookup
	around    *surroundings.Files
	// Request is what all requests have in common.
	Request pipeline.Request
	// Splice writes the changes into the bytes of the file.
	Splice bool
	// Objects keeps the objects and their patches.
	Objects bool
	// progress shows how far a long run is.
	progress *bar
}

// ReviewedInput is what came of one input.
type ReviewedInput struct {
	Input *Input
	// File is nil when it could not be read.
	File *document.File
	// Spliced are the documents whose bytes change, in their order.
	Spliced []spliced
	// Unspliced counts documents whose changes could not be written.
	Unspliced int
	// Objects are the objects as they would be admitted.
	Objects []object
	// Waivers are those of all objects that were judged.
	Waivers []AppliedWaiver
	// Sheets are what the rules read, if that was asked for.
	Sheets []SubjectFacts
	Report report.File
	// problems say what could not be read or judged, doubts what was read and is odd.
	problems, doubts []error
	// overlooked are objects that are not recognised, though something speaks of Kafka or ZooKeeper.
	overlooked []overlooked
	// foreign says that the file is no manifest, and chart of which chart it is a template.
	foreign bool
	chart   string
	// seen is how many bytes of the file are behind the review.
	seen int
}

// AppliedWaiver is a waiver for an object.
type AppliedWaiver struct {
	Object verdict.Object
	*pipeline.Waived
}

// SubjectFacts are the facts of a subject, and the document in which it was looked at.
type SubjectFacts struct {
	facts.Sheet
	Document *document.Document
}

// spliced is a document of a file, [start, end), and the bytes that take its place.
type spliced struct {
	Start, End int
	Data       []byte
}

// object is one object as it would be admitted.
type object struct {
	Name       verdict.Object
	Root       *document.Node
	Operations []jsonpatch.Operation
}

// Content returns the whole file with the changes in it.
func (r *ReviewedInput) Content() []byte {
	if r.File == nil {
		return nil
	}
	data := r.File.Data
	if len(r.Spliced) == 0 {
		return data
	}
	var all []byte
	at := 0
	for _, s := range r.Spliced {
		all = append(append(all, data[at:s.Start]...), s.Data...)
		at = s.End
	}
	return append(all, data[at:]...)
}

// Run reviews all inputs and hands what came of each to emit, in their order.
func (r *Review) Run(ctx context.Context, inputs []*Input, emit func(*ReviewedInput) error) error {
	progress, end := r.app.showProgress(inputs)
	defer end()
	r.progress = progress
	return inOrder(ctx, inputs,
		func(in *Input) *ReviewedInput { return r.review(ctx, in) },
		func(result *ReviewedInput) error {
			progress.file()
			return emit(result)
		})
}

func (r *Review) review(ctx context.Context, in *Input) *ReviewedInput {
	result := &ReviewedInput{Input: in, Report: report.File{Name: in.Name}}
	file, err := r.app.Read(ctx, in)
	if err != nil {
		result.unusable(err)
		return result
	}
	result.File = file
	defer func() { r.progress.read(len(file.Data) - result.seen) }()
	for doc, err := range document.ReadObjects(file, nil) {
		switch {
		case ctx.Err() != nil:
			return result
		case err != nil && in.IsForeign(file):
			result.foreign = true
		case err != nil:
			if result.chart = in.Chart(); result.chart == "" {
				result.unusable(err)
			}
		default:
			for _, repeated := range doc.Repeated {
				result.doubts = append(result.doubts, fmt.Errorf("%w; the last one counts", repeated))
			}
			r.document(ctx, doc, result)
		}
	}
	return result
}

// unusable notes that a document, or the file, could not be read.
func (r *ReviewedInput) unusable(err error) {
	r.problems = append(r.problems, err)
	r.Report.Unusable++
}

// errOwnFault says of an object that Sluice itself fails on it.
var errOwnFault = errors.New("a mistake in Sluice: it fails on this object, and leaves the document alone; please report it, with the object")

// guarded reviews an object. A mistake in Sluice ends that of one document, and not the run.
func (r *Review) guarded(ctx context.Context, request pipeline.Request) (came pipeline.Result, err error) {
	defer func() {
		if reason := recover(); reason != nil {
			came, err = pipeline.Result{}, fmt.Errorf("%w (%v)", errOwnFault, reason)
		}
	}()
	return r.Pipeline.Review(ctx, request)
}

// document reviews the objects of one document and writes their changes into it.
func (r *Review) document(ctx context.Context, doc *document.Document, result *ReviewedInput) {
	first := len(result.Report.Objects)
	patched := false
	for root := range workload.Objects(doc.Root) {
		request := r.Request
		request.Root, request.Document = root, doc
		came, err := r.guarded(ctx, request)
		if err != nil {
			result.problems = append(result.problems, fmt.Errorf("%s: %w", doc.Position(root), err))
		}
		if errors.Is(err, errOwnFault) {
			result.Report.Unusable++
			declare(result.Report.Objects[first:], doc, err)
			return // the object may be changed in part
		}
		result.Report.Objects = append(result.Report.Objects, report.Object{
			Object: came.Object, Recognised: came.Recognised, Verdict: came.Verdict,
		})
		if came.Overlooked != nil {
			result.overlooked = append(result.overlooked, overlooked{came.Object, came.Overlooked})
		}
		for _, waiver := range came.Waivers {
			result.Waivers = append(result.Waivers, AppliedWaiver{came.Object, waiver})
		}
		patched = patched || len(came.Operations) > 0
		for _, sheet := range came.Sheets {
			result.Sheets = append(result.Sheets, SubjectFacts{sheet, doc})
		}
		if r.Objects {
			result.Objects = append(result.Objects, object{came.Object, root, came.Operations})
		}
		if end := root.Source.End; end > result.seen {
			r.progress.read(end - result.seen)
			result.seen = end
		}
	}
	if !patched || !r.Splice {
		return
	}
	data, err := document.Splice(doc)
	if err != nil {
		result.Unspliced++
		declare(result.Report.Objects[first:], doc, err)
		return
	}
	result.Spliced = append(result.Spliced, spliced{doc.Start, doc.End, data})
}

// declare takes back what was said to be changed in a document into which it could
// not be written.
func declare(objects []report.Object, doc *document.Document, cause error) {
	at, message := doc.Position(doc.Root), cause.Error()
	if refused, ok := errors.AsType[*document.SpliceError](cause); ok {
		at, message = refused.Position, refused.Message
		if refused.Path != "" {
			message = refused.Path + ": " + message
		}
	}
	for i := range objects {
		said := &objects[i].Verdict
		if !said.Changed() {
			continue
		}
		said.Changes = slices.DeleteFunc(said.Changes, func(c verdict.Change) bool { return !c.Shadow })
		said.Skips = append(said.Skips, verdict.Skip{
			Reason:   verdict.NotSpliced,
			Message:  message,
			Location: verdict.Location{File: at.File, Line: at.Line, Column: at.Column},
			Object:   objects[i].Object,
		})
	}
}
