package companions

import (
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/verdict"
)

// WarningPrefix starts a comment line that names a client which a generated policy may block.
const WarningPrefix = "# Warning: "

// maxWarnings limits such lines in one object. The omissions name all clients.
const maxWarnings = 20

// nameOf names the object that holds a client's config.
func nameOf(client *links.Client) string {
	if kind := client.In.Root.Get("kind").Text(); kind != "" && kind != client.Object.Kind {
		return fmt.Sprintf("%s (for %s %s)", client.Object, kind, client.In.Root.At("metadata", "name").Text())
	}
	return client.Object.String()
}

// warn names the clients that may connect to the pods and that the object written last may block.
// safe reports whether that object certainly lets a client in.
func (s *generator) warn(safe func(*links.Client) bool) {
	written := &s.Missing[len(s.Missing)-1]
	for _, client := range s.inputs.Clients() {
		doubt := s.doubtAbout(client)
		if doubt == "" || client.Object == s.workload.Object || safe(client) {
			continue
		}
		message := fmt.Sprintf("%s %s may block %s: %s", written.Object.Kind, written.Object.Name, nameOf(client), doubt)
		s.omitFor(verdict.CompanionClientsUnknown, client.In, nil, "%s", message)
		switch {
		case len(written.warnings.lines) < maxWarnings:
			written.warnings.lines = append(written.warnings.lines, strings.Join(strings.Fields(message), " "))
		case len(written.warnings.lines) == maxWarnings:
			written.warnings.lines = append(written.warnings.lines, "sluice companions lists more such clients")
		}
	}
}

// doubtAbout returns why a client may connect to the pods without being accounted for, or "".
func (s *generator) doubtAbout(client *links.Client) string {
	connects := slices.ContainsFunc(s.surface.Ports, func(port pods.Port) bool { return s.connectsTo(client, port.Number) })
	unresolved := client.UnresolvedBootstraps()
	switch unread := slices.IndexFunc(unresolved, func(one links.Unresolved) bool { return !one.InProfile }); {
	case connects && client.Proxy.Mode() == mesh.UnknownMode:
		return client.Proxy.Reason
	case connects:
		return ""
	case unread >= 0:
		return unresolved[unread].Because
	}
	for i := range s.surface.Services {
		if name := s.surface.Services[i].Name; client.NamesHost(name.Namespace, name.Name) {
			return "it refers to Service " + name.Name + ", but not to one of the pods' ports"
		}
	}
	return ""
}
