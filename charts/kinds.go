package charts

import (
	"cmp"
	"io/fs"
	"regexp"
	"slices"

	"github.com/sluice-dev/sluice/internal/files/helm"
)

// Kind identifies a kind of Kubernetes object.
type Kind struct{ APIVersion, Name string }

// objectHeader matches the start of an object in a template.
var objectHeader = regexp.MustCompile(`(?m)^apiVersion: (\S+)\nkind: (\S+)$`)

// Kinds returns every kind that the chart can render with any values, in install order.
func Kinds() ([]Kind, error) {
	files := Sluice()
	names, err := fs.Glob(files, "templates/*.yaml")
	if err != nil {
		return nil, err
	}
	var list []Kind
	for _, name := range names {
		text, err := fs.ReadFile(files, name)
		if err != nil {
			return nil, err
		}
		for _, found := range objectHeader.FindAllSubmatch(text, -1) {
			if kind := (Kind{string(found[1]), string(found[2])}); !slices.Contains(list, kind) {
				list = append(list, kind)
			}
		}
	}
	// Kinds that Helm does not list come last, by name.
	place := func(kind Kind) uint { return uint(slices.Index(helm.InstallOrder(), kind.Name)) } // -1 becomes the highest
	slices.SortStableFunc(list, func(a, b Kind) int { return cmp.Or(cmp.Compare(place(a), place(b)), cmp.Compare(a.Name, b.Name)) })
	return list, nil
}
