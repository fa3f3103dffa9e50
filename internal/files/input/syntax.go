package input

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"regexp"

	"go.yaml.in/yaml/v4"
)

// IsYAML reports whether a text is well-formed YAML or JSON, whatever it holds.
func IsYAML(text []byte) bool {
	if text = TrimMark(text); json.Valid(text) {
		return true
	}
	for decoder := yaml.NewDecoder(bytes.NewReader(text)); ; {
		if err := decoder.Decode(&yaml.Node{}); err != nil {
			return errors.Is(err, io.EOF)
		}
	}
}

var objectFields = regexp.MustCompile(`(?m)^(kind|metadata):`)

// MayBeManifest is false for a well-formed text that is something else.
func MayBeManifest(text []byte) bool {
	return bytes.Contains(text, []byte("apiVersion")) || objectFields.Match(text) || IsLFSPointer(text) || !IsYAML(text)
}

// IsLFSPointer reports whether a text is what a checkout without Git LFS has in the place of a file.
func IsLFSPointer(text []byte) bool { return bytes.HasPrefix(text, []byte("version https://git-lfs.")) }
