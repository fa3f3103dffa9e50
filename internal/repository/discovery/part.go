package discovery

import (
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/findings/unread"
	"github.com/sluice-dev/sluice/internal/repository/sandbox"
)

// Kind is how a Part is turned into objects.
type Kind string

// The values of Kind.
const (
	Manifests     Kind = "manifests"
	Kustomization Kind = "kustomization"
	Chart         Kind = "chart"
	// Missing is a declaration whose source is not in the input.
	Missing Kind = "unread"
)

// Part is something that is deployed as a whole.
type Part struct {
	// Name is its file or directory.
	Name string
	Kind Kind
	// DeclaredBy is the Flux or Argo CD object that deploys it, and Namespace is where. Both may be empty.
	DeclaredBy, Namespace string
	// Files are manifests to be read as they are. Kustomized is true if that is the kustomization of a -k flag.
	Files      []string
	Kustomized bool
	// Rendered returns a new copy of the generated objects, if there are any. Sources are the files that they
	// come from, and Written those of them that are complete manifests.
	Rendered         func() *document.File
	Sources, Written []string
	// StandIns describe what remote charts install. They are context, and are not checked.
	StandIns []*document.File
	Unread   []unread.Item

	// path is the absolute path of its kustomization, Chart.yaml, manifest or directory.
	path string
	// uses holds the absolute paths of all that it deploys.
	uses []string
	// label names its environment. It is empty for a part of all environments.
	label string
	// root is the entry point that it was reached from. It is nil until the part is deployed.
	root *Part
	// asGiven is true for an argument that is read as it is, whatever else deploys it. unlisted is true for a
	// manifest that is not deployed. declares is true for an entry point with Flux
	// Kustomizations or Applications.
	asGiven, unlisted, declares bool

	// job renders it, and key identifies the job. values are the values files of a chart, starting with its own,
	// and inline is the file of the declaration, which may have more.
	job    *sandbox.Job
	key    string
	values []string
	inline string
	// text and origins are the result of the job.
	text    []byte
	origins []string
	// postBuild is the Flux Kustomization whose variables are substituted in it.
	postBuild *declaration
	// postRender holds the patches that are applied to a chart's objects.
	postRender []*sandbox.Kustomization

	// inert is true if it is known to declare nothing, so that it need not be read again.
	inert    bool
	contents []*document.File
}

// files returns the content of a part.
func (d *discovery) files(p *Part) []*document.File {
	if p.contents != nil {
		return p.contents
	}
	if p.Rendered != nil {
		p.contents = append(p.contents, p.Rendered())
	}
	for _, name := range p.Files {
		p.contents = append(p.contents, d.Read(name))
	}
	return p.contents
}

// Text returns the manifests of a part, and reads its files with read.
func (p *Part) Text(read func(name string) *document.File) []byte {
	text := slices.Clone(p.text)
	for _, file := range p.contents {
		text = append(text, file.Data...)
	}
	for _, name := range p.Files[min(len(p.contents), len(p.Files)):] {
		text = append(text, read(name).Data...)
	}
	return text
}

// object is an object of a part.
type object struct {
	*document.Node
	in  *Part
	doc *document.Document
}

// objects returns the objects of a part in the documents whose text is wanted.
func (d *discovery) objects(p *Part, wanted func(text []byte) bool) (all []object) {
	for _, file := range d.files(p) {
		if wanted != nil && !wanted(file.Data) {
			continue
		}
		for doc, err := range document.ReadObjects(file, wanted) {
			if err != nil {
				continue // the review reports it
			}
			for root := range document.Objects(doc.Root) {
				all = append(all, object{root, p, doc})
			}
		}
	}
	return all
}

func (o object) kind() string      { return o.Get("kind").Text() }
func (o object) name() string      { return o.At("metadata", "name").Text() }
func (o object) namespace() string { return o.At("metadata", "namespace").Text() }

// note adds an item to a part's list, unless --exclude covers its file.
func (d *discovery) note(p *Part, at document.Position, message, remedy string, scope unread.Scope) {
	if item := unread.At(at, message, remedy, scope); !d.Excluded(at.File) && !slices.ContainsFunc(p.Unread, func(other unread.Item) bool { return other.String() == item.String() }) {
		p.Unread = append(p.Unread, item)
	}
}
