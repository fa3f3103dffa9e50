package restapi

import (
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
)

// marks describe a request to a policy, by the keys of its conditions. Script records them as Envoy's
// dynamic metadata, which a client cannot set. A request without marks is denied.
//
// A request on a name has that name under each verb that allows it, and for a topic's subject the topic
// under VERB-topic. So a rule lists each name once, and Envoy compiles no regular expression. Names start
// with a slash, because Istio would turn a lone * into one.
type marks map[string]string

const (
	metadataNamespace = "envoy.filters.sluice"
	// requestMark is OPERATION/NAME, or the word of a route without a name.
	requestMark = "request"
	// slashMark is a name that has an encoded slash.
	slashMark   = "slash"
	topicSuffix = "-topic"
	pathSuffix  = "-path"
	// groupHeader selects Apicurio's form of a context.
	groupHeader = "x-registry-groupid"
)

func keyOf(mark string) string { return "experimental." + metadataNamespace + "[" + mark + "]" }

func verbOf(operation access.Operations) string { return strings.ToLower(operation.String()) }

func escape(name string) string { return strings.ReplaceAll(name, "/", "%2F") }

// word is the start of a route's requestMark.
func (r *route) word() string {
	if r.needs == administer {
		return "administer"
	}
	return verbOf(r.needs) + map[scope]string{anyName: "-any", allNames: "-all"}[r.on]
}

// verbsFor returns those of a resource type that allow an operation.
func verbsFor(resource access.Resource, operation access.Operations) (all []string) {
	for one := range (resource.Operations() & including(operation)).Each() {
		all = append(all, verbOf(one))
	}
	return all
}

var unusualCharacter = regexp.MustCompile(`[^\w/.-]`)

// isAmbiguous reports whether a server may read a path as another one. A Connect worker decodes
// shop.a%2F..%2Fbilling.b when it forwards a request to its leader.
func isAmbiguous(path string) bool {
	decoded := strings.ReplaceAll(path, escape("/"), "/") + "/"
	return unusualCharacter.MatchString(decoded) || strings.Contains(decoded, "/./") || strings.Contains(decoded, "/../") || strings.Contains(path, "//")
}

// match returns the first segment of a path that a template leaves open.
func match(template, path string) (name string, ok bool) {
	want, have := strings.Split(template, "/"), strings.Split(path, "/")
	if !slices.EqualFunc(want, have, func(a, b string) bool { return a == b || a == segment && b != "" }) {
		return "", false
	}
	if at := slices.Index(want, segment); at >= 0 {
		name = have[at]
	}
	return name, true
}

// routeOf returns the route of a path without its base, or nil.
func (a *API) routeOf(method, path string) (_ *route, name string) {
	for _, r := range routes[a.Resource()] {
		for _, template := range r.paths {
			if name, ok := match(template, path); ok && r.method == method {
				return &r, name
			}
		}
	}
	return nil, ""
}

// relative removes the base path and a final slash. inAPI is false for a path outside the base paths.
func (a *API) relative(path string) (_ string, inAPI bool) {
	for _, base := range a.BasePaths {
		if !inAPI && strings.HasPrefix(path+"/", base+"/") {
			path, inAPI = path[len(base):], true
		}
	}
	return "/" + strings.Trim(path, "/"), inAPI || len(a.BasePaths) == 0
}

// marksOf returns what Script records for a request.
func (a *API) marksOf(method, whole string) marks {
	path, inAPI := a.relative(whole)
	r, name := a.routeOf(method, path)
	if !inAPI {
		r = nil
	}
	isNamed := r != nil && r.on == named
	switch {
	case isAmbiguous(whole), strings.Contains(path, escape("/")) && (!isNamed || !strings.Contains(name, escape("/"))):
		return nil
	case isNamed:
		return a.namedMarks(r, name)
	case r == nil:
		return pathMarks(method, path)
	}
	all := marks{}
	if r.needs == administer {
		all = pathMarks(method, path)
	}
	all[keyOf(requestMark)] = r.word()
	return all
}

func (a *API) namedMarks(r *route, name string) marks {
	all := marks{keyOf(requestMark): r.word() + "/" + name}
	if strings.Contains(name, escape("/")) {
		all[keyOf(slashMark)] = "/" + name
	}
	for _, verb := range verbsFor(a.Resource(), r.needs) {
		all[keyOf(verb)] = "/" + name
		if topic, ok := topicOf(name); ok {
			all[keyOf(verb+topicSuffix)] = "/" + topic
		}
	}
	return all
}

func topicOf(subject string) (topic string, ok bool) {
	for _, suffix := range subjectSuffixes {
		if topic, ok := strings.CutSuffix(subject, suffix); ok {
			return topic, true
		}
	}
	return "", false
}

func pathMarks(method, path string) marks {
	all := marks{keyOf(verbOf(access.Write) + pathSuffix): path}
	if method == http.MethodGet || method == http.MethodHead {
		all[keyOf(verbOf(access.Read)+pathSuffix)] = path
	}
	return all
}

// methodFor returns the method that stands for an operation on an AdminPath.
func methodFor(operation access.Operations) string {
	if operation == access.Read {
		return http.MethodGet
	}
	return http.MethodPut
}

// ErrOldFormat explains what a policy lacks unless it IsCurrent.
var ErrOldFormat = errors.New("the policy has the format of Sluice 0.3, which has no adminpaths and holds fewer accounts; print it again with sluice companions")

// Check returns an error unless a Role can allow an operation on the server.
func (a *API) Check(need access.Requirement) error {
	if err := CheckName(need.Pattern); err != nil || need.Resource != AdminPath {
		return err
	}
	path, inAPI := a.relative(need.Name)
	r, _ := a.routeOf(methodFor(need.Operation), path)
	for _, method := range []string{http.MethodPost, http.MethodDelete, http.MethodPatch} {
		if r == nil && need.Operation != access.Read {
			r, _ = a.routeOf(method, path)
		}
	}
	switch {
	case !a.IsCurrent():
		return ErrOldFormat
	case inAPI && len(a.BasePaths) > 0:
		return fmt.Errorf("adminpaths omit the base path; write %s", path)
	case r != nil && r.needs != administer && !need.Prefixed && need.Name != access.Anything:
		return fmt.Errorf("%s %s needs a permission on %s, and adminpaths do not include it", r.method, path, a.Resources)
	}
	return nil
}

// ReachesNames reports whether some administrative paths can read or change subjects or connectors.
func ReachesNames(paths access.Pattern) bool {
	return slices.ContainsFunc([]string{"/apis/registry/", "/contexts", "/config", "/subjects", "/schemas", "/connectors"}, func(prefix string) bool {
		under := access.Pattern{Resource: AdminPath, Name: prefix, Prefixed: true}
		return paths.Covers(under) || under.Covers(paths)
	})
}
