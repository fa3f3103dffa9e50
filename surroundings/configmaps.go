package surroundings

import (
	"bytes"
	"encoding/base64"
	"maps"
	"path"
	"slices"
	"strings"

	"golang.org/x/text/encoding/charmap"

	"github.com/sluice-dev/sluice/document"
)

// objectKey identifies an object within a kind.
type objectKey struct{ namespace, name string }

// readConfigMap gives no positions for an object from a cluster, which has no document.
func readConfigMap(object Object) ConfigMap {
	doc, read := object.Document, ConfigMap{Data: map[string]document.Text{}}
	for _, entry := range object.Root.Get("data").Entries() {
		switch {
		case entry.Kind != document.String:
		case doc == nil:
			read.Data[entry.Key] = document.Text{Value: strings.Clone(entry.Text())}
		default:
			read.Data[entry.Key] = doc.Text(entry)
		}
	}
	read.Binary = readBinary(object.Root, doc, read.Data)
	return read
}

// readBinary returns the binaryData keys of a ConfigMap, and adds the entries that are text to
// texts. doc is nil for an object from a cluster.
func readBinary(object *document.Node, doc *document.Document, texts map[string]document.Text) (keys []string) {
	for _, entry := range object.Get("binaryData").Entries() {
		keys = append(keys, entry.Key)
		text, ok := decodeLatin1(entry)
		switch {
		case !ok:
		case doc == nil:
			texts[entry.Key] = document.Text{Value: text}
		default:
			texts[entry.Key] = doc.Decoded(entry, text)
		}
	}
	return keys
}

// decodeLatin1 decodes a config file in binaryData as Java does. kubectl puts a file there if it
// has a single non-UTF-8 byte, for example in a comment, and Java reads such properties as Latin-1.
func decodeLatin1(entry *document.Node) (text string, ok bool) {
	if !slices.Contains([]string{".properties", ".cfg", ".conf"}, path.Ext(entry.Key)) {
		return "", false
	}
	data, err := base64.StdEncoding.DecodeString(entry.Text())
	if err != nil || bytes.IndexByte(data, 0) >= 0 {
		return "", false // not Latin-1 text
	}
	data, err = charmap.ISO8859_1.NewDecoder().Bytes(data)
	return string(data), err == nil
}

// same reports whether two ConfigMaps have the same content, ignoring source positions.
func (c ConfigMap) same(other ConfigMap) bool {
	return slices.Equal(c.Binary, other.Binary) &&
		maps.EqualFunc(c.Data, other.Data, func(a, b document.Text) bool { return a.Value == b.Value })
}
