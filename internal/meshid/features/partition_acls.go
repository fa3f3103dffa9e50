package features

import (
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/mesh"
)

// HasPartitionACLs reports whether the broker, as it is configured, applies partition grants. why is
// the reason for any answer but yes. A failed self-test of the plugin cannot be seen here.
func (b *Broker) HasPartitionACLs() (answer mesh.Answer, why string) {
	own, version := b.PartitionACLs, supported(b.Version)
	switch incompatible, _ := b.incompatible(); {
	case incompatible != "":
		return mesh.No, incompatible
	case version == mesh.No:
		return mesh.No, b.unsupported()
	case !own.Unknown && !own.IsTrue():
		return mesh.No, "the broker config lacks " + PartitionACLs.Property + "=true"
	case !b.Authorizer.Unknown && b.Authorizer.Text != identity.CountingAuthorizer:
		return mesh.No, "the broker's authorizer is not " + identity.CountingAuthorizer
	case own.Unknown:
		return mesh.Unknown, "the value of " + PartitionACLs.Property + " is unknown"
	case b.Authorizer.Unknown:
		return mesh.Unknown, "the value of " + identity.AuthorizerProperty + " is unknown"
	case version == mesh.Unknown:
		return mesh.Unknown, "the Kafka version is unknown; " + b.VersionRemedy
	default:
		return mesh.Yes, ""
	}
}
