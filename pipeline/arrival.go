package pipeline

import (
	"context"
	"fmt"
	"strings"

	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/mutators"
	"github.com/sluice-dev/sluice/surroundings"
)

// Doors finds the listeners of the brokers that an object runs or describes, and what these say of
// rights, which is nil for other objects. Without SkipMutators it is as it will be once the pods have been admitted
// into a mesh.
func (p *Pipeline) Doors(ctx context.Context, request Request) ([]pods.ClientListener, *pods.Authorization, error) {
	if doors, says := pods.Described(request.Root, request.Namespace); says != nil {
		return inTrustDomain(ctx, doors, mesh.Sidecar{}, p.surroundings), says, nil
	}
	w, around, err := p.admitted(ctx, request)
	if err != nil || !runsBroker(w) {
		return nil, nil, err
	}
	doors, says := pods.Doors(ctx, w, around)
	if asked := mutators.NewReview(w, nil, &p.settings, around, w.Object.Namespace).IdentityRequest(ctx); !request.SkipMutators && asked.Enforced && !asked.Plaintext {
		if err := p.settings.CheckTrustDomain(around.Mesh(ctx).TrustDomain); err != nil {
			return nil, nil, err
		}
		for i := range doors {
			if doors[i].By == pods.KnownByNothing && p.settings.Identity.Unconfigured() {
				doors[i].By, doors[i].NeedsSettings = pods.KnownUnseen, true
			}
		}
	}
	return inTrustDomain(ctx, doors, w.Sidecar, around), says, nil
}

// inTrustDomain makes listeners name clients by the mesh's trust domain, if that is known.
func inTrustDomain(ctx context.Context, doors []pods.ClientListener, proxy mesh.Sidecar, around surroundings.Surroundings) []pods.ClientListener {
	if domain, known := mesh.TrustDomain(ctx, proxy, around); known {
		for i := range doors {
			doors[i].SetTrustDomain(domain)
		}
	}
	return doors
}

// Grants reads the ACLs that an object writes; nil for one that writes none.
func (p *Pipeline) Grants(ctx context.Context, request Request) *objects.ACLSource {
	return objects.Grants(ctx, request.Root, request.Namespace, p.surroundings)
}

// ClientIdentity is whom brokers take a client for.
type ClientIdentity struct {
	// Principal is empty where that cannot be known, and where Refused says that they refuse the
	// client.
	Principal string
	Refused   bool
	// Because says what decides it.
	Because string
	// Fix says what makes the brokers accept a client that they reject.
	Fix string
}

// Arrive says whom the brokers behind a door take a client for. users are the KafkaUsers that are
// known.
func Arrive(client *Client, door *pods.ClientListener, users []*objects.ACLSource) ClientIdentity {
	switch door.By {
	case pods.KnownByMesh:
		return proven(client, door)
	case pods.KnownByNothing:
		return ClientIdentity{Principal: "User:ANONYMOUS", Because: fmt.Sprintf("the listener %s asks nobody who he is", door.Listener)}
	case pods.KnownByCertificate:
		if user := secretOf(client, door, users); user != nil {
			return ClientIdentity{Principal: user.Principal, Because: "it has the certificate of " + user.Object.String()}
		}
		return ClientIdentity{Because: "its certificate decides, which the manifests do not show"}
	case pods.KnownByPassword:
		if len(client.Logins) == 1 {
			return ClientIdentity{Principal: "User:" + client.Logins[0], Because: "it logs in by this name"}
		}
		if user := secretOf(client, door, users); user != nil {
			return ClientIdentity{Principal: user.Principal, Because: "it has the password of " + user.Object.String()}
		}
		return ClientIdentity{Because: "the name by which it logs in decides, which the manifests do not show"}
	default:
		if door.NeedsSettings {
			return ClientIdentity{Because: "the brokers request mesh identity; pass the webhook's settings with --settings"}
		}
		return ClientIdentity{Because: fmt.Sprintf("how the listener %s names its clients cannot be seen", door.Listener)}
	}
}

// proven is a client of whom the mesh says who it is.
func proven(client *Client, door *pods.ClientListener) ClientIdentity {
	_, account, _ := strings.Cut(client.Account(), "/sa/")
	because := "the mesh proves its service account"
	switch {
	case client.Sidecar() == mesh.No:
		return ClientIdentity{Refused: true, Fix: "inject a sidecar into the client", Because: fmt.Sprintf("the listener %s takes the mesh's identity, and the client has no sidecar that proves one", door.Listener)}
	case door.UntrustedDomain != "":
		return ClientIdentity{
			Refused: true, Fix: "add " + door.UntrustedDomain + " to " + identity.TrustDomainsProperty,
			Because: fmt.Sprintf("the listener %s rejects the mesh's trust domain %s, which is not in %s", door.Listener, door.UntrustedDomain, identity.TrustDomainsProperty),
		}
	case client.Object.Namespace == "":
		return ClientIdentity{Because: "its service account decides, and its namespace is not known: name it with --namespace"}
	case client.SharesAccount():
		because += ", which it shares with all pods there that name none"
	case client.Sidecar() == mesh.Unknown:
		because += ", if it has a sidecar"
	}
	return ClientIdentity{Principal: door.Account(client.Object.Namespace, account), Because: because}
}

// secretOf returns the one KafkaUser of Strimzi's whose Secret a client has, as the operator
// writes it into the user's namespace.
func secretOf(client *Client, door *pods.ClientListener, users []*objects.ACLSource) (found *objects.ACLSource) {
	for _, user := range users {
		certified := strings.HasPrefix(user.Principal, "User:CN=")
		if user.Principal == "" || user.Cluster != door.Cluster || certified != (door.By == pods.KnownByCertificate) ||
			user.Object.Namespace != client.Object.Namespace || !client.Secrets[door.SecretPrefix+user.Object.Name] {
			continue
		}
		if found != nil {
			return nil
		}
		found = user
	}
	return found
}
