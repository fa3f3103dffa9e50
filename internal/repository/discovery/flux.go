package discovery

import (
	"cmp"
	"path/filepath"

	"sigs.k8s.io/kustomize/api/types"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/files/overlay"
	"github.com/sluice-dev/sluice/internal/repository/sandbox"
)

func (d *discovery) fluxKustomization(c *declaration) *Part {
	spec := c.Get("spec")
	below, namespace := spec.Get("path").Text(), spec.Get("targetNamespace").Text()
	from := d.artifact(c, spec.Get("sourceRef"), below)
	var build *sandbox.Kustomization
	if file := overlay.In(from.path); from.path != "" && file != "" && from.has(file) {
		build = &sandbox.Kustomization{File: file}
	} else if from.path != "" {
		build = d.build(from.path, true, func(path string) bool {
			return (filepath.Ext(path) == ".yaml" || filepath.Ext(path) == ".yml" || overlay.IsKustomization(path)) && from.has(path)
		})
	}
	if build == nil {
		return d.declared(d.notFound(c, from.url, below, namespace, namespace), c)
	}
	addEdits(&build.Edits, spec)
	addMetadata(build, spec)
	build.Edits.Namespace = namespace
	p := d.kustomization(build)
	if spec.Get("postBuild") != nil {
		p.render(build)
	}
	d.declarePath(p, from.path)
	d.takeFrom(p, &from)
	return d.declared(p, c)
}

// fluxInstance lists the repository that the Flux Operator starts from, unless it is this one.
func (d *discovery) fluxInstance(c *declaration) []*Part {
	sync := c.At("spec", "sync")
	url, below := sync.Get("url").Text(), sync.Get("path").Text()
	if sync == nil || d.locate(c, cmp.Or(url, bootstrap), below) != "" {
		return nil
	}
	return []*Part{d.declared(d.notFound(c, url, below, "", ""), c)}
}

// addMetadata adds the commonMetadata of a Kustomization or HelmRelease.
func addMetadata(build *sandbox.Kustomization, spec *document.Node) {
	decode(spec.At("commonMetadata", "labels"), &build.Labels)
	decode(spec.At("commonMetadata", "annotations"), &build.Annotations)
}

// addEdits adds the fields that Flux and Argo CD have in common with a kustomization.
func addEdits(edits *types.Kustomization, spec *document.Node) {
	edits.NamePrefix, edits.NameSuffix = spec.Get("namePrefix").Text(), spec.Get("nameSuffix").Text()
	decode(spec.Get("patches"), &edits.Patches)
	decode(spec.Get("components"), &edits.Components)
	decode(spec.Get("images"), &edits.Images)
}
