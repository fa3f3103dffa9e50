package cli

import (
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/sluice-dev/sluice/companions"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/report"
	"github.com/sluice-dev/sluice/verdict"
)

// remoteObjects collects the objects for the clients' cluster. They never appear as YAML next to
// the others: applied to the brokers' cluster, they would remove the selectors of its Services.
type remoteObjects struct {
	// file is the value of --remote-file.
	file      string
	documents []string
	seen      map[verdict.Object]bool
}

const remoteHeading = `# For the clients' cluster only. Use kubectl create, which fails in the brokers' cluster;
# kubectl apply would remove the selectors of the Services there.
`

// validate rejects a file that exists, or that would be applied together with the manifests.
func (r *remoteObjects) validate(acrossNetworks bool, output string, manifests []string) error {
	switch {
	case r.file == "":
		return nil
	case !acrossNetworks:
		return errors.New("--remote-file needs --across-networks")
	case r.file == app.StandardInput || app.IsWithin(r.file, output):
		return errors.New("--remote-file needs a file of its own, because its objects belong in another cluster")
	}
	for _, name := range manifests {
		if app.IsWithin(r.file, name) {
			return fmt.Errorf("--remote-file %s is among the manifests in %s, and would be applied to the brokers' cluster; choose another directory", r.file, name)
		}
	}
	if _, err := os.Lstat(r.file); err == nil {
		return fmt.Errorf("%s already exists; remove it, or choose another --remote-file", r.file)
	}
	return nil
}

func (r *remoteObjects) add(object *companions.Companion, text []byte) {
	if r.seen == nil {
		r.seen = map[verdict.Object]bool{}
	}
	if !r.seen[object.Object] {
		r.seen[object.Object], r.documents = true, append(r.documents, string(text))
	}
}

func (r *remoteObjects) text() string { return remoteHeading + strings.Join(r.documents, "---\n") }

// comment returns the objects as a YAML comment, or "" if they go to their own file.
func (r *remoteObjects) comment() string {
	if r.file != "" || len(r.documents) == 0 {
		return ""
	}
	var out strings.Builder
	out.WriteString("\n# The clients' cluster needs the objects below. --remote-file FILE writes them as YAML.\n#\n")
	for line := range strings.Lines(r.text()) {
		out.WriteString("#   " + line)
	}
	return out.String()
}

// write creates the file, if there is one and anything to put in it.
func (r *remoteObjects) write() error {
	if r.file == "" || len(r.documents) == 0 {
		return nil
	}
	return create(r.file, []byte(r.text()))
}

// summary returns a suffix for the result of the run.
func (r *remoteObjects) summary() string {
	count := report.Count(len(r.documents), "object")
	switch {
	case len(r.documents) == 0:
		return ""
	case r.file == "":
		return "; the clients' cluster needs " + count + ", which --remote-file FILE writes"
	default:
		return "; " + count + " for the clients' cluster written to " + r.file
	}
}
