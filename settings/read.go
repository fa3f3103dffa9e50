package settings

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/files/input"
)

// maxSize limits a settings file, in bytes. It is over a thousand times the size of a file with
// every key.
const maxSize = 1 << 20

// Load reads and parses a settings file. The error lists every problem in the file with its
// position.
func Load(file string, names Names) (Settings, error) {
	data, err := ReadFile(file)
	if err != nil {
		return Settings{}, err
	}
	return Parse(data, file, names)
}

// ReadFile returns the decompressed content of a settings file.
func ReadFile(file string) ([]byte, error) {
	content, err := input.ReadFile(file, maxSize)
	if err != nil {
		return nil, fmt.Errorf("reading the settings: %s: %w", file, err)
	}
	return content.Data, nil
}

// Parse parses the content of a settings file, using name in errors. Omitted settings get their
// defaults. Unknown keys, duplicate keys and invalid values are errors.
func Parse(data []byte, name string, names Names) (Settings, error) {
	if len(data) > maxSize {
		return Settings{}, fmt.Errorf("%s: the settings file exceeds the limit of %d bytes", name, maxSize)
	}
	settings, r := Default(), reader{name: name, names: names}
	if root := r.parse(data); root != nil {
		r.mapping(root, "the settings file", field{"mode", func(n *yaml.Node) {
			choose(&r, n, &settings.Mode, Modes())
		}}, field{"mutators", func(n *yaml.Node) {
			settings.Mutators = map[string]Mode{}
			fields := make([]field, len(names.Mutators))
			for i, mutator := range names.Mutators {
				fields[i] = field{mutator, func(n *yaml.Node) {
					var mode Mode
					choose(&r, n, &mode, Modes())
					settings.Mutators[mutator] = mode
				}}
			}
			r.mapping(r.withoutTemplates(n), "mutators", fields...)
		}}, field{"actions", func(n *yaml.Node) {
			r.actions(n, &settings.Actions)
		}}, field{"waivers", func(n *yaml.Node) {
			r.waivers(n, &settings.Waivers)
		}}, field{"mesh", func(n *yaml.Node) {
			r.mapping(n, "mesh", field{"rootNamespace", func(n *yaml.Node) {
				r.text(n, &settings.Mesh.RootNamespace)
			}}, field{"inboundDelivery", func(n *yaml.Node) {
				choose(&r, n, &settings.Mesh.InboundDelivery, Deliveries())
			}})
		}}, field{"identity", func(n *yaml.Node) {
			r.identity(n, &settings.Identity)
		}}, field{"roles", func(n *yaml.Node) {
			r.roles(n, &settings.Roles)
		}}, field{"reviewChanges", func(n *yaml.Node) {
			r.boolean(n, &settings.ReviewChanges)
		}}, field{"distributions", func(n *yaml.Node) {
			r.distributions(n, &settings.Distributions)
		}}, field{"images", func(n *yaml.Node) {
			r.images(n, &settings.Images)
		}}, field{"initOrdering", func(n *yaml.Node) {
			r.mapping(n, "initOrdering", field{"timeout", func(n *yaml.Node) {
				r.timeout(n, &settings.InitOrdering.Timeout)
			}})
		}})
	}
	if len(r.problems) > 0 {
		return Settings{}, errors.Join(r.problems...)
	}
	return settings, nil
}

// withoutTemplates reports an error for each template-only mutator in a mapping, and returns the
// mapping without them.
func (r *reader) withoutTemplates(n *yaml.Node) *yaml.Node {
	rest := *resolve(n)
	rest.Content = nil
	for pair := range slices.Chunk(resolve(n).Content, 2) {
		if key := pair[0]; rest.Kind == yaml.MappingNode && slices.Contains(r.names.Templates, key.Value) {
			r.fail(key.Line, key.Column, "%s cannot be enabled in the settings, because they reach pods one at a time and either all brokers of a "+
				"cluster need it or none; annotate the pod template with sluice.dev/%[1]s: enforce", key.Value)
			continue
		}
		rest.Content = append(rest.Content, pair...)
	}
	return &rest
}

func (r *reader) identity(n *yaml.Node, into *Identity) {
	r.mapping(n, "identity", field{"ports", func(n *yaml.Node) {
		r.ports(n, &into.Ports)
	}}, field{"trustDomain", func(n *yaml.Node) {
		r.text(n, &into.TrustDomain)
	}}, field{"image", func(n *yaml.Node) {
		r.text(n, &into.Image)
	}}, field{"imageVolume", func(n *yaml.Node) {
		r.boolean(n, &into.ImageVolume)
	}}, field{"assumeProxy", func(n *yaml.Node) {
		r.boolean(n, &into.AssumeProxy)
	}}, field{"clients", func(n *yaml.Node) {
		r.boolean(n, &into.Clients)
	}}, field{"limits", func(n *yaml.Node) {
		r.matching(n, &into.Limits, nameRegexp, "a ConfigMap name")
	}}, field{"learn", func(n *yaml.Node) {
		r.boolean(n, &into.Learn)
	}}, field{"oldProducers", func(n *yaml.Node) {
		r.oldProducers(n, &into.OldProducers)
	}}, field{"partitionACLs", func(n *yaml.Node) {
		r.boolean(n, &into.PartitionACLs)
	}}, field{"auditLog", func(n *yaml.Node) {
		r.boolean(n, &into.AuditLog)
	}})
}

// oldProducers is strict, because an entry that the plugin rejects would stop the brokers.
func (r *reader) oldProducers(n *yaml.Node, into *[]string) {
	n = resolve(n)
	if n.Kind != yaml.SequenceNode {
		r.fail(n.Line, n.Column, "%s is not allowed here: use a list of service accounts, such as [legacy/gateway]", describeNode(n))
		return
	}
	for _, item := range n.Content {
		item = resolve(item)
		if item.Kind != yaml.ScalarNode || !identity.IsAccount(item.Value) {
			r.fail(item.Line, item.Column, "%s is not allowed here: use one service account as NAMESPACE/SERVICE-ACCOUNT, such as legacy/gateway", describeNode(item))
		} else if !slices.Contains(*into, item.Value) {
			*into = append(*into, item.Value)
		}
	}
}

var accountRegexp = lazyRegexp(AccountPattern)

func (r *reader) roles(n *yaml.Node, into *Roles) {
	r.mapping(n, "roles", field{"namespaces", func(n *yaml.Node) {
		r.nameList(n, &into.Namespaces, "namespaces", "namespace")
	}}, field{"controller", func(n *yaml.Node) {
		r.matching(n, &into.Controller, accountRegexp, "a service account as NAMESPACE/NAME")
	}})
}

// nameList parses the value of key, a list of names of Kubernetes objects.
func (r *reader) nameList(n *yaml.Node, into *[]string, key, kind string) {
	n = resolve(n)
	if n.Kind != yaml.SequenceNode {
		r.fail(n.Line, n.Column, "%s must be a list of %s names", key, kind)
		return
	}
	for _, item := range n.Content {
		var name string
		r.matching(item, &name, nameRegexp, "a "+kind+" name")
		*into = append(*into, name)
	}
}

// distributions parses custom catalogue entries.
func (r *reader) distributions(n *yaml.Node, into *[]*catalogue.Distribution) {
	own, err := catalogue.ReadRows(n)
	*into = own
	for _, each := range flattenErrors(err) {
		if at, ok := errors.AsType[*catalogue.RowError](each); ok {
			r.fail(at.Line, at.Column, "%v", at.Err)
		}
	}
}

// flattenErrors recursively unwraps joined errors.
func flattenErrors(err error) []error {
	if err == nil {
		return nil
	}
	joined, ok := err.(interface{ Unwrap() []error })
	if !ok {
		return []error{err}
	}
	var all []error
	for _, inner := range joined.Unwrap() {
		all = append(all, flattenErrors(inner)...)
	}
	return all
}

func (r *reader) images(n *yaml.Node, into *Images) {
	r.mapping(n, "images", field{"registry", func(n *yaml.Node) {
		r.matching(n, &into.Registry, registryRegexp, "a registry such as mirror.example.com:5000/sluice")
	}}, field{"pullSecrets", func(n *yaml.Node) {
		r.nameList(n, &into.PullSecrets, "pullSecrets", "Secret")
	}}, field{"wait", func(n *yaml.Node) {
		r.matching(n, &into.Wait, imageRegexp, "an image with a digest, or with a tag other than latest")
		if strings.HasSuffix(into.Wait, latestTag) {
			r.fail(n.Line, n.Column, "%s is not allowed here: the tag latest is mutable; use a fixed tag or a digest", describeNode(resolve(n)))
		}
	}})
}
