package mutators

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/meshid/superusers"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/operators"
)

// superUserList is the place where a custom resource lists the super users of all its nodes.
type superUserList struct {
	principals []string
	near       *document.Node
	path       string
	// add appends a principal, given without "User:".
	add func(name string)
	// useless is why an entry would have no effect, or "".
	useless string
}

// addSuperUsers makes the service accounts of inject --super-user super users.
func addSuperUsers(ctx context.Context, review *Review, adapter identityAdapter, accounts []string, hasIdentity bool) {
	for _, account := range accounts {
		namespace, serviceAccount, _ := strings.Cut(account, "/")
		form, _, _ := adapter.setting(identity.NameProperty)
		name := identity.ID{TrustDomain: review.trustDomain(ctx), Namespace: namespace, Account: serviceAccount}.Name(strings.TrimSpace(form))
		switch list := adapter.superUserList(); {
		case list.useless != "":
			review.skip(superusers.Skipped, list.near, fmt.Sprintf("%s was not made a super user: %s", account, list.useless))
		case !hasIdentity:
			review.skip(superusers.Skipped, list.near, account+" was not made a super user: no listener uses mesh identity")
		case slices.Contains(list.principals, "User:"+name):
			review.skip(superusers.Already, list.near, "User:"+name+" already is a super user")
		default:
			review.change(superusers.Added, list.near, list.path, fmt.Sprintf(
				"access widens: User:%s becomes a super user. Pods with service account %s, anyone who can create pods in namespace %s, "+
					"and users of --live may then do everything in Kafka", name, account, namespace), func(*document.Editor) { list.add(name) })
		}
	}
}

func (s *strimziIdentity) superUserList() superUserList {
	authorization := s.Node.Get("authorization")
	users := authorization.Get("superUsers")
	list := superUserList{near: s.nearest([]string{"authorization", "superUsers"}), path: s.Node.PathBelow(s.root, "authorization", "superUsers")}
	if authorization.Get("type").Text() == "" {
		list.useless = "the resource has no spec.kafka.authorization, so every client already may do everything"
	}
	for _, user := range users.Items() {
		list.principals = append(list.principals, "User:"+user.Text())
	}
	list.add = func(name string) {
		if users != nil && users.Kind == document.Sequence {
			s.editor.Append(users, document.NewString(name))
		} else {
			s.editor.Set(authorization, "superUsers", document.NewSequence(document.NewString(name)))
		}
	}
	return list
}

func (k koperatorIdentity) superUserList() superUserList {
	written, near, path := k.setting(broker.SuperUsersProperty)
	list := superUserList{principals: broker.SuperUsers(written), near: near, path: path}
	if authorizer, _, _ := k.setting(identity.AuthorizerProperty); authorizer == "" {
		list.useless = "spec.readOnlyConfig has no " + identity.AuthorizerProperty
	}
	for _, node := range k.root.At("spec", "brokers").Items() {
		own := node.Get("readOnlyConfig")
		if _, set := operators.Properties(own)[broker.SuperUsersProperty]; set {
			list.useless = own.Path(k.root) + " sets its own super.users; move them to spec.readOnlyConfig"
		}
	}
	list.add = func(name string) {
		k.set(broker.SuperUsersProperty, strings.Join(append(broker.SuperUsers(written), "User:"+name), ";"))
	}
	return list
}
