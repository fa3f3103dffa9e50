package rights

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// described is a client of Kafka's of which an operator's resource tells.
type described struct {
	object verdict.Object
	*operators.Client
}

// describedKinds are the kinds of these resources, by their names in small letters.
var describedKinds = map[string]surroundings.Kind{
	"kafkaconnect": operators.StrimziConnect, "kafkamirrormaker2": operators.StrimziMirrorMaker,
}

func isDescribed(kind string) bool { return describedKinds[strings.ToLower(kind)].Name != "" }

// describe takes what a resource says of a client.
func (m *meeting) describe(client *operators.Client, object verdict.Object, namespace string) {
	if client != nil {
		object.Namespace = cmp.Or(object.Namespace, namespace)
		m.described = append(m.described, described{object, client})
	}
}

// findDescribed returns the one resource of that name.
func (q *asking) findDescribed(m *meeting, kind, name string) (found *described, err error) {
	for i := range m.described {
		object := m.described[i].object
		if !strings.EqualFold(object.Kind, kind) || object.Name != name || q.Namespace != "" && object.Namespace != q.Namespace {
			continue
		}
		if found != nil {
			return nil, severalCalled(kind, name)
		}
		found = &m.described[i]
	}
	if found == nil {
		return nil, nobodyCalled(kind, name)
	}
	return found, nil
}

func severalCalled(kind, name string) error {
	return fmt.Errorf("there are several called %s/%s: choose one with --namespace", kind, name)
}

func nobodyCalled(kind, name string) error {
	return fmt.Errorf("there is no %s %s among the manifests: add it with --context", kind, name)
}

// login is the principal of such a client in the cluster that is asked about.
func (q *asking) login(all *granted, kind, name string) (string, error) {
	found, err := q.findDescribed(all.meeting, kind, name)
	if err != nil {
		return "", err
	}
	user, secret := found.Login(q.alias)
	switch {
	case user != "":
		return "User:" + user, nil
	case secret != "":
		return q.kafkaUser(all, secret)
	default:
		return q.unauthenticated(all.meeting, found)
	}
}

// unauthenticated is the principal of a client without credentials, which depends on the listener.
func (q *asking) unauthenticated(m *meeting, found *described) (string, error) {
	at := *q
	if first, _, _ := strings.Cut(found.Bootstrap(q.alias), ","); q.to.Host == "" && at.to.Set(strings.TrimSpace(first)) != nil {
		return "", fmt.Errorf("%s has neither credentials nor bootstrap servers for this cluster: name its principal with --principal, or MirrorMaker's cluster with --alias", found.object)
	}
	principal, err := at.workload(m, found.object.Kind, found.object.Name)
	if err != nil {
		return "", fmt.Errorf("%s has no credentials, so the listener decides its principal; --principal overrides it: %w", found.object, err)
	}
	return principal, nil
}
