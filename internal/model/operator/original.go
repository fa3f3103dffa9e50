package operator

import (
	"archive/zip"
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"io"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Lookup reads an object from the cluster.
type Lookup func(verdict.Object) (*document.Node, error)

// ErrNoOriginal means that a pod's owner is not known to record the pods that it creates.
var ErrNoOriginal = errors.New("the owner does not record its pods")

// Original returns a running pod as its operator submits it, before any webhook has patched it. The
// result is the caller's to change.
func Original(pod *document.Node, read Lookup) (original *document.Node, err error) {
	owner, name := workload.OwnerOf(pod), workload.Identify(pod).Name
	switch owner.Kind {
	case podSet:
		original, err = inPodSet(owner, name, read)
	case kafkaCluster:
		if original, err = lastApplied(pod.At("metadata", "annotations", lastAppliedAnnotation).Text()); err != nil {
			err = fmt.Errorf("cannot read the annotation %s of pod %s: %w", lastAppliedAnnotation, name, err)
		}
	default:
		err = ErrNoOriginal
	}
	if err != nil {
		return nil, err
	}
	if original.Get("metadata").Entries() == nil || original.At("spec", "containers").Items() == nil {
		return nil, fmt.Errorf("the operator's record of pod %s is not a pod", name)
	}
	// The operator's client adds these when it creates the pod.
	editor, metadata := document.NewEditor(original), original.Get("metadata")
	editor.Set(original, "apiVersion", document.NewString("v1"))
	editor.Set(original, "kind", document.NewString("Pod"))
	editor.Set(metadata, "namespace", document.NewString(owner.Namespace))
	editor.Set(metadata, "ownerReferences", pod.At("metadata", "ownerReferences").Copy())
	return original, nil
}

func inPodSet(owner verdict.Object, name string, read Lookup) (*document.Node, error) {
	set, err := read(owner)
	if err != nil {
		return nil, err
	}
	for _, pod := range set.At("spec", "pods").Items() {
		if pod.At("metadata", "name").Text() == name {
			return pod.Copy(), nil
		}
	}
	return nil, fmt.Errorf("pod %s is not in spec.pods", name)
}

const (
	lastAppliedAnnotation = "banzaicloud.com/last-applied"
	// maxPodBytes is the API server's limit for a request.
	maxPodBytes = 3 << 20
)

// lastApplied decodes Koperator's record of a pod: a zip file in base64 or, from older releases, JSON
// with or without base64. The source is patch/annotation.go in banzaicloud/k8s-objectmatcher.
func lastApplied(value string) (*document.Node, error) {
	if value == "" {
		return nil, errors.New("it is not set")
	}
	decoded, err := base64.StdEncoding.DecodeString(value)
	if err != nil {
		decoded = []byte(value)
	}
	if bytes.HasPrefix(decoded, []byte("PK")) {
		if decoded, err = unzip(decoded); err != nil {
			return nil, err
		}
	}
	return document.ParseJSON(decoded)
}

// unzip returns the only file in an archive.
func unzip(data []byte) ([]byte, error) {
	archive, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return nil, err
	}
	if len(archive.File) != 1 || archive.File[0].UncompressedSize64 > maxPodBytes {
		return nil, errors.New("it does not hold one file of a pod's size")
	}
	file, err := archive.File[0].Open()
	if err != nil {
		return nil, err
	}
	content, err := io.ReadAll(file) // the reader fails beyond the declared size
	return content, errors.Join(err, file.Close())
}
