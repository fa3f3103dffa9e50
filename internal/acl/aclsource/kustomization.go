package aclsource

import (
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/files/overlay"
	"github.com/sluice-dev/sluice/verdict"
)

const kustomizeGroup = "kustomize.config.k8s.io"

// Tree holds the files of an input, to find out whether its kustomizations could change the ACLs.
// It is for those that were not given with -k. All paths are clean.
type Tree struct {
	Files map[string]*document.File
	// Namespaces is set by Check. It lists the namespaces that kustomizations give to objects without one.
	Namespaces []string

	// objects holds the objects that affect access by file, and bindings the RoleBindings, which do
	// so only if hasRoles is true.
	objects, bindings map[string][]verdict.Object
	hasRoles          bool
	kustomizations    map[string]*kustomization
}

// Add records an object of a file. affectsAccess is true for brokers and sources of ACLs other than Roles.
func (t *Tree) Add(file string, object verdict.Object, root *document.Node, affectsAccess bool) {
	if t.objects == nil {
		t.objects, t.bindings = map[string][]verdict.Object{}, map[string][]verdict.Object{}
	}
	file = filepath.Clean(file)
	isRole := object.Kind == "Role" && strings.Contains(flatten(root), access.RoleGroup)
	t.hasRoles = t.hasRoles || isRole
	if affectsAccess || isRole {
		t.objects[file] = append(t.objects[file], object)
	} else if object.Kind == "RoleBinding" {
		t.bindings[file] = append(t.bindings[file], object)
	}
}

type kustomization struct {
	file   string
	root   *document.Node
	nested bool
}

// Check returns an error if the ACLs of the rendered manifests could differ from those in the files.
func (t *Tree) Check() error {
	t.kustomizations = map[string]*kustomization{}
	for name, file := range t.Files {
		if !overlay.IsKustomization(name) {
			continue
		}
		for doc, err := range document.ReadObjects(file, nil) {
			if err != nil {
				return err
			}
			t.kustomizations[filepath.Dir(name)] = &kustomization{file: name, root: doc.Root}
		}
	}
	for file, bindings := range t.bindings {
		if t.hasRoles {
			t.objects[file] = append(t.objects[file], bindings...)
		}
	}
	listed := map[string][]string{}
	directories := slices.Sorted(maps.Keys(t.kustomizations))
	for _, directory := range directories {
		k := t.kustomizations[directory]
		files, err := t.resources(k, map[string]bool{directory: true})
		if err == nil {
			err = t.checkFields(k, files)
		}
		if err != nil {
			return unrendered(k, err)
		}
		listed[directory] = files
	}
	return t.checkMembership(directories, listed)
}

func unrendered(k *kustomization, why error) error {
	return fmt.Errorf("%s: %w; render one kustomization with -k, as in -k %s", k.file, why, filepath.Dir(k.file))
}

// resources returns the files that a kustomization lists, directly or through others.
func (t *Tree) resources(k *kustomization, seen map[string]bool) (files []string, err error) {
	for _, entry := range slices.Concat(k.root.Get("resources").Items(), k.root.Get("bases").Items(), k.root.Get("components").Items()) {
		name := filepath.Join(filepath.Dir(k.file), entry.Text())
		switch base := t.kustomizations[name]; {
		case seen[name]:
		case base != nil:
			seen[name], base.nested = true, true
			more, err := t.resources(base, seen)
			if err != nil {
				return nil, err
			}
			files = append(files, more...)
		case t.Files[name] != nil:
			files = append(files, name)
		default:
			return nil, fmt.Errorf("it includes %s, which is not in the input and may define ACLs", entry.Text())
		}
	}
	return files, nil
}

// checkMembership requires that exactly one top-level kustomization lists each file below one.
func (t *Tree) checkMembership(directories []string, listed map[string][]string) error {
	for _, file := range slices.Sorted(maps.Keys(t.objects)) {
		var within, users []*kustomization
		for _, directory := range directories {
			k := t.kustomizations[directory]
			if relative, err := filepath.Rel(directory, file); err == nil && filepath.IsLocal(relative) {
				within = append(within, k)
			}
			if !k.nested && slices.Contains(listed[directory], file) {
				users = append(users, k)
			}
		}
		switch {
		case len(users) > 1:
			return unrendered(users[0], fmt.Errorf("it and %s are overlays of %s, of which only one is applied", users[1].file, file))
		case len(users) == 0 && len(within) > 0:
			return unrendered(within[len(within)-1], fmt.Errorf("its resources do not include %s", file))
		}
	}
	return nil
}

// harmlessFields cannot change an ACL, its principal or the authorizer.
var harmlessFields = []string{
	"apiVersion", "kind", "metadata", "resources", "bases", "components", "images", "buildMetadata", "sortOptions",
	"generatorOptions", "secretGenerator", "openapi", "crds", "configurations",
}

// sensitiveText matches what could make any object affect access.
var sensitiveText = regexp.MustCompile(`(?i)kafka-acls|authorizer|super.users|allow.everyone|kafka\.sluice\.dev|strimzi\.io/(cluster|pause)|jikkou\.io/|crossplane\.io/paused`)

func (t *Tree) checkFields(k *kustomization, files []string) error {
	if k.root.Get("kind").Text() == "Component" { // it applies to the resources of whichever includes it
		files = slices.Collect(maps.Keys(t.objects))
	}
	var objects []verdict.Object
	for _, file := range files {
		objects = append(objects, t.objects[file]...)
	}
	for _, field := range k.root.Entries() {
		changes := len(field.Children) > 0 || field.Text() != ""
		switch field.Key {
		case "namespace":
			changes = changes && t.moves(field.Text(), objects)
		case "namePrefix", "nameSuffix":
			changes = changes && len(objects) > 0
		case "labels", "commonLabels", "commonAnnotations":
			changes = sensitiveText.MatchString(flatten(field))
		case "replicas":
			changes = slices.ContainsFunc(field.Items(), func(entry *document.Node) bool {
				return isZero(entry.Get("count")) && selects("", entry.Get("name").Text(), objects)
			})
		case "configMapGenerator":
			changes = slices.ContainsFunc(field.Items(), func(entry *document.Node) bool {
				return entry.Get("behavior") != nil && selects("ConfigMap", entry.Get("name").Text(), objects) || sensitiveText.MatchString(joined(entry))
			})
		case "patches", "patchesStrategicMerge", "patchesJson6902":
			changes = slices.ContainsFunc(field.Items(), func(patch *document.Node) bool { return t.patches(k, patch, objects) })
		default:
			changes = changes && !slices.Contains(harmlessFields, field.Key)
		}
		if changes {
			return errors.New("its field " + field.Key + " could change the ACLs or the authorizer")
		}
	}
	return nil
}

// moves reports whether a namespace overrides that of an object, decides the principals of a Role, or
// sets objects apart from those of another kustomization.
func (t *Tree) moves(namespace string, objects []verdict.Object) bool {
	for _, object := range objects {
		switch {
		case object.Namespace == namespace:
		case object.Namespace != "" || strings.HasPrefix(object.Kind, "Role"):
			return true
		case !slices.Contains(t.Namespaces, namespace):
			t.Namespaces = append(t.Namespaces, namespace)
		}
	}
	return len(t.Namespaces) > 1
}

// patches reports whether a patch could affect access.
func (t *Tree) patches(k *kustomization, patch *document.Node, objects []verdict.Object) bool {
	file := document.NewFile(k.file, []byte(patch.Get("patch").Text()+patch.Text()))
	if name := patch.Get("path").Text() + patch.Text(); name != "" && !strings.Contains(name, "\n") {
		if file = t.Files[filepath.Join(filepath.Dir(k.file), name)]; file == nil {
			return true
		}
	}
	if sensitiveText.Match(file.Data) {
		return true
	}
	if target := patch.Get("target"); target != nil {
		return selects(target.Get("kind").Text(), target.Get("name").Text(), objects) || mayGainACLs(target.Get("kind").Text())
	}
	for doc, err := range document.ReadObjects(file, nil) {
		if err != nil {
			return true
		}
		if kind := doc.Root.Get("kind").Text(); mayGainACLs(kind) || selects(kind, doc.Root.At("metadata", "name").Text(), objects) {
			return true
		}
	}
	return false
}

// mayGainACLs is true for the kinds to which a patch can add the first ACL.
func mayGainACLs(kind string) bool { return kind == "" || kind == "KafkaUser" }

// selects reports whether the kind and name of a target, which are regular expressions, match an object.
func selects(kind, name string, objects []verdict.Object) bool {
	matches := func(pattern, text string) bool {
		matched, err := regexp.MatchString("^(?:"+pattern+")$", text)
		return pattern == "" || matched || err != nil
	}
	return slices.ContainsFunc(objects, func(object verdict.Object) bool { return matches(kind, object.Kind) && matches(name, object.Name) })
}
