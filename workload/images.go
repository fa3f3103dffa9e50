package workload

import (
	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/script"
)

// imageEntries holds the catalogue entries that match an image.
type imageEntries []*catalogue.Distribution

// Of returns the catalogue's description of a container's image.
func (c Recogniser) Of(container *document.Node) script.Image {
	return imageEntries(c.ByImage(catalogue.ParseReference(container.Get("image").Text()), container))
}

func (r imageEntries) Declares() (entrypoint, command []string) {
	if d := catalogue.Declaring(r); d != nil {
		return d.Entrypoint, d.Command
	}
	return nil, nil
}

func (r imageEntries) Made(program string, env *script.Environment) (files []string) {
	for _, d := range r {
		for i := range d.Configuration {
			file := &d.Configuration[i]
			directory, set := env.Get(file.DirectoryVariable)
			if file.WrittenBy != program || set && !directory.Known {
				continue
			}
			_, whole := locate(file, env)
			files = append(files, whole)
		}
	}
	return files
}
