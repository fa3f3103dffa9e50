package catalogue

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path"
	"testing"

	"github.com/go-json-experiment/json"
)

var update = flag.Bool("update", false, "rewrite distributions.json")

// readRows reads distributions/NAME.yaml.
func readRows(files fs.FS) (rows []*Distribution, err error) {
	names, err := fs.Glob(files, "distributions/*.yaml")
	if err != nil {
		return nil, err
	}
	var problems []error
	for _, name := range names {
		data, err := fs.ReadFile(files, name)
		if err != nil {
			return nil, err
		}
		d, err := readDistribution(data)
		if err == nil && d.Name+".yaml" != path.Base(name) {
			err = fmt.Errorf("name: %q is not the name of the file", d.Name)
		}
		if err != nil {
			problems = append(problems, fmt.Errorf("%s: %w", name, err))
			continue
		}
		rows = append(rows, d)
	}
	return rows, errors.Join(problems...)
}

func TestTheRowsAreUpToDate(t *testing.T) {
	read, err := readRows(os.DirFS("."))
	if err != nil {
		t.Fatal(err)
	}
	want := []byte("[")
	for i, d := range read {
		row, err := json.Marshal(d, json.OmitZeroStructFields(true), json.Deterministic(true))
		if err != nil {
			t.Fatal(err)
		}
		if i > 0 {
			want = append(want, ',')
		}
		want = append(append(want, '\n'), row...)
	}
	want = append(want, "\n]\n"...)
	if *update {
		if err := os.WriteFile("distributions.json", want, 0o644); err != nil {
			t.Fatal(err)
		}
	} else if !bytes.Equal(rows, want) {
		t.Error("distributions.json is stale: run make generate")
	}
}
