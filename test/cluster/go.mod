// A one-node Kubernetes with Istio for the end-to-end tests: a separate module,
// to keep its dependencies out of Sluice.
module github.com/sluice-dev/sluice/test/cluster

go 1.26.0

require (
	github.com/google/go-containerregistry v0.21.7
	github.com/sluice-dev/sluice/release v0.0.0-00010101000000-000000000000
	google.golang.org/grpc v1.84.0
	k8s.io/cri-api v0.36.3
)

require (
	github.com/CycloneDX/cyclonedx-go v0.12.0 // indirect
	github.com/klauspost/compress v1.20.3 // indirect
	github.com/opencontainers/go-digest v1.0.0 // indirect
	github.com/opencontainers/image-spec v1.1.1 // indirect
	golang.org/x/net v0.61.0 // indirect
	golang.org/x/sys v0.49.0 // indirect
	golang.org/x/text v0.43.0 // indirect
	google.golang.org/genproto/googleapis/rpc v0.0.0-20261019180522-ce908d29299b // indirect
	google.golang.org/protobuf v1.36.12 // indirect
)

replace github.com/sluice-dev/sluice/release => ../../release
