package features

import "github.com/sluice-dev/sluice/mesh"

// AcceptsOldProducers reports whether Kafka is known to accept their requests without translation.
func (b *Broker) AcceptsOldProducers() bool {
	number := versionNumber(b.Version)
	return number != 0 && number < versionNumber("4.0.0")
}

// TranslatesOldProducers reports whether the broker translates the requests of the accounts that its
// config lists. why is the reason for any answer but yes.
func (b *Broker) TranslatesOldProducers() (answer mesh.Answer, why string) {
	switch version := supported(b.Version); {
	case b.Native:
		return mesh.No, NativeImage
	case version == mesh.No:
		return mesh.No, b.unsupported()
	case b.MeshIdentity == mesh.No:
		return mesh.No, "no listener uses mesh identity, so the broker cannot tell their service accounts"
	case b.MeshIdentity == mesh.Unknown:
		return mesh.Unknown, "it is unknown whether a listener uses mesh identity"
	case version == mesh.Unknown:
		return mesh.Unknown, "the Kafka version is unknown; " + b.VersionRemedy
	default:
		return mesh.Yes, ""
	}
}
