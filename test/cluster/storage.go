package main

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"
)

// volumeCount is how many claims a cluster can bind in its lifetime: several full test runs.
const volumeCount = 256

const storageClass = `apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: local
  annotations: {storageclass.kubernetes.io/is-default-class: "true"}
provisioner: kubernetes.io/no-provisioner
volumeBindingMode: WaitForFirstConsumer
`

const persistentVolume = `---
apiVersion: v1
kind: PersistentVolume
metadata: {name: local-%d}
spec:
  storageClassName: local
  accessModes: [ReadWriteOnce]
  capacity: {storage: 100Gi}
  persistentVolumeReclaimPolicy: Retain
  hostPath: {path: %q}
`

// storage is the default StorageClass: a fixed pool of directories, which needs no
// provisioner. Each is used once, because Kubernetes' deprecated recycler is unreliable.
type storage struct{ inert }

func (s storage) Name() string { return "storage" }

func (s storage) Start(ctx context.Context) error {
	var manifest strings.Builder
	manifest.WriteString(storageClass)
	for i := range volumeCount {
		dir := s.runPath("volumes", strconv.Itoa(i))
		if err := os.MkdirAll(dir, 0o755); err != nil {
			return err
		}
		// The kubelet does not apply fsGroup to a hostPath volume.
		if err := os.Chown(dir, appUser, appUser); err != nil {
			return err
		}
		fmt.Fprintf(&manifest, persistentVolume, i, dir)
	}
	return s.apply(ctx, manifest.String())
}
