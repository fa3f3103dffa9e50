package rights

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/pipeline"
)

// workloadKinds are the kinds that --as takes for workloads, in small letters.
var workloadKinds = []string{"pod", "deployment", "statefulset", "daemonset", "replicaset", "job", "cronjob"}

// whoAsks returns the principal that the flags name.
func (q *asking) whoAsks(all *granted) (string, error) {
	if q.principal != "" {
		return q.principal, isSomebody(q.principal)
	}
	kind, name, ok := strings.Cut(q.as, "/")
	if !ok || kind == "" || name == "" || strings.Contains(name, "/") {
		return "", errors.New("--as: write KIND/NAME, as in kafkauser/checkout or deployment/checkout, or NAMESPACE/ACCOUNT; others are known by --principal")
	}
	if strings.EqualFold(kind, "kafkauser") {
		return q.kafkaUser(all, name)
	}
	if isDescribed(kind) {
		return q.login(all, kind, name)
	}
	principalOf := q.account
	if as, ok := readNamed(q.as); ok {
		kind, principalOf = as.kind, q.workload
	}
	principal, err := principalOf(all.meeting, kind, name)
	if err != nil {
		return "", fmt.Errorf("--as: %w", err)
	}
	return principal, nil
}

func (q *asking) kafkaUser(all *granted, name string) (string, error) {
	var found []*objects.ACLSource
	for _, object := range all.objects {
		if object.Principal != "" && object.Object.Name == name && (q.Namespace == "" || object.Object.Namespace == q.Namespace) {
			found = append(found, object)
		}
	}
	switch len(found) {
	case 1:
		return found[0].Principal, nil
	case 0:
		return "", fmt.Errorf("--as: there is no KafkaUser %s among the manifests; --principal takes User:CN=%[1]s for one with a certificate, and User:%[1]s for one with a password", name)
	default:
		return "", fmt.Errorf("--as: there are several KafkaUsers %s: choose one with --namespace", name)
	}
}

// find returns the one workload of that name.
func (q *asking) find(m *meeting, kind, name string) (*pipeline.Client, error) {
	var found []*pipeline.Client
	for _, clients := range [][]*pipeline.Client{m.clients, m.others} {
		for _, client := range clients {
			object := client.Object
			if strings.EqualFold(object.Kind, kind) && object.Name == name && (q.Namespace == "" || object.Namespace == q.Namespace) {
				found = append(found, client)
			}
		}
	}
	switch len(found) {
	case 0:
		return nil, nobodyCalled(kind, name)
	case 1:
		return found[0], nil
	default:
		return nil, severalCalled(kind, name)
	}
}

// workload is the principal of a workload's pods.
func (q *asking) workload(m *meeting, kind, name string) (string, error) {
	client, err := q.find(m, kind, name)
	if err != nil {
		return "", err
	}
	var principals []string
	for _, one := range m.known(client, q.to) {
		if one.Principal == "" {
			return "", fmt.Errorf("whom the brokers at %s take %s for cannot be said: %s", one.To, one.Object, one.Because)
		}
		principals = append(principals, one.Principal)
	}
	if len(principals) == 0 {
		return "", m.nobody(q.to)
	}
	return only(principals)
}

// account is the principal of a service account, which only brokers know that take the mesh's
// identity.
func (q *asking) account(m *meeting, namespace, name string) (string, error) {
	var principals []string
	var other *pods.ClientListener
	for i := range m.doors {
		door := &m.doors[i]
		if q.to.Host != "" && !slices.ContainsFunc(m.waysTo(q.to.Host, q.to.Port, namespace), func(w way) bool { return w.door == door }) {
			continue
		}
		if door.By == pods.KnownByMesh {
			principals = append(principals, door.Account(namespace, name))
		} else {
			other = door
		}
	}
	switch {
	case len(principals) > 0:
		return only(principals)
	case other == nil:
		return "", fmt.Errorf("whether the brokers know the service account %s/%s depends on their manifests: add them with --context", namespace, name)
	case other.By == pods.KnownUnseen:
		return "", fmt.Errorf("how %s names its clients cannot be seen: say with --principal whom it takes the service account for", other.Brokers)
	default:
		return "", fmt.Errorf("%s does not take the mesh's identity, and knows no service accounts: say with --principal whom it takes the client for", other.Brokers)
	}
}

// only returns the one name that somebody has.
func only(principals []string) (string, error) {
	slices.Sort(principals)
	if principals = slices.Compact(principals); len(principals) > 1 {
		return "", fmt.Errorf("it is %s, by the listener: choose one with --to", strings.Join(principals, " or "))
	}
	return principals[0], nil
}

// isSomebody reports what is wrong with the name of a client.
func isSomebody(principal string) error {
	switch {
	case principal == access.Everybody:
		return errors.New("no client is called User:*; sluice who-can tells what everybody may do")
	case !strings.Contains(principal, ":"):
		return fmt.Errorf("the principal %s has no type: write User:%[1]s", principal)
	default:
		return nil
	}
}
