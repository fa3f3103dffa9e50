package workload

import (
	"path"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/script"
)

// zooKeeperFile is the default config file of zkServer.sh.
const zooKeeperFile = "zoo.cfg"

// readConfiguration parses the server's config file, unless the server is configured by environment
// variables alone.
func (p *Process) readConfiguration(r *script.Reader) {
	if p.Reading == Read && !p.underlain && !p.generated() || p.Reading == Unclear {
		return
	}
	lines, file := p.configuration(r)
	p.file = readProperties(lines)
	for _, l := range lines {
		if l.Place.Text != nil {
			p.filePlace = script.Place{Node: l.Place.Node, Text: l.Place.Text, Offset: -1}
			p.fileName = l.Place.Text.String()
			return
		}
	}
	if found, ok := r.Outside.Locate(r.Container, file); ok {
		p.filePlace, p.fileName = script.At(found.Mount), found.String()
	}
}

// configuration returns the content and path of the server's config file, as the container's
// scripts leave it or else as it is mounted.
func (p *Process) configuration(r *script.Reader) (lines script.Content, file string) {
	for _, w := range slices.Backward(p.call.Wrote) {
		if p.readsFile(w.File) && w.From == "" {
			return w.Content, w.File
		}
	}
	left := script.Reader{Container: r.Container, Outside: r.Outside, Wrote: p.call.Wrote}
	if file := p.ConfigurationFile; file != "" {
		if !path.IsAbs(file) {
			file = path.Join(p.Container.Get("workingDir").Text(), file)
		}
		return left.Read(path.Clean(file)), path.Clean(file)
	}
	for i := range p.Distribution.Configuration {
		if _, file := locate(&p.Distribution.Configuration[i], p.environment); p.mounts(file) {
			return left.Read(file), file
		}
	}
	if p.Distribution.Product == catalogue.ZooKeeperProduct {
		if file, ok := r.Outside.Named(r.Container, zooKeeperFile); ok {
			return left.Read(file), file
		}
	}
	return script.Anything(script.Place{}), ""
}

// mounts reports whether a file or its directory is a mount point.
func (p *Process) mounts(file string) bool {
	for _, mount := range p.Container.Get("volumeMounts").Items() {
		if mounted := path.Clean(mount.Get("mountPath").Text()); mounted == file || mounted == path.Dir(file) {
			return true
		}
	}
	return false
}

// readsFile reports whether a file written by a script is the server's config file. If either path
// contains a variable, only the base names are compared.
func (p *Process) readsFile(file string) bool {
	read := p.ConfigurationFile
	if read == "" {
		return slices.ContainsFunc(p.Distribution.Configuration, func(c catalogue.ConfigurationFile) bool { return c.File == path.Base(file) }) ||
			p.Distribution.Product == catalogue.ZooKeeperProduct && path.Base(file) == zooKeeperFile
	}
	if strings.ContainsAny(file+read, "$`") {
		return path.Base(file) == path.Base(read)
	}
	return path.Clean(file) == path.Clean(read)
}
