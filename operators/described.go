package operators

import (
	"context"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// DescribedPod is what an operator's resource says of pods that are alike: a pod with one
// process, in which there is nothing that the operator adds by itself. Its nodes are those
// of the resource.
type DescribedPod struct {
	*workload.Workload
	part    *document.Node
	written map[*document.Node]*document.Node
}

// Written returns the node of the resource that a node of the pod is; for one that is not
// written there, the part that describes the pod.
func (d *DescribedPod) Written(node *document.Node) *document.Node {
	if original, ok := d.written[node]; ok {
		return original
	}
	for at := node; at != nil; at = at.Parent() {
		if at == d.Root {
			return node
		}
	}
	return d.part
}

// description says where a kind of resource keeps what its pods are like. Paths begin at
// the part.
type description struct {
	// row is the catalogue's row of the pods, container the name of the server's container.
	row, container string
	// pod are fields of the pod's spec, server those of the container.
	pod, server []podField
	// properties hold properties of the server: as a mapping, as a list of lines, or as a
	// text. common are those that all parts share, from the root on. The last one counts.
	common, properties [][]string
	// java holds options of Java, jmx what opens its port.
	java [][]string
	jmx  []string
	// authorization has the type of authorizer. superUsers is true where the super users
	// in it are spelled as Kafka spells them.
	authorization []string
	superUsers    bool
	// storage says where the data is, in directory unless the storage itself says more.
	storage   []string
	directory string
	replicas  []string
	// zookeeper is there, from the root on, in a cluster that keeps its metadata in
	// ZooKeeper.
	zookeeper []string
}

// podField is a field of a pod, by its name there and by its path in the resource.
type podField struct {
	name string
	from []string
}

// Describe returns what the resource says of the pods of one of its parts; nil for a part
// of which only the metadata of the pods is known. namespace is as for Recognise.
func (r *Resource) Describe(ctx context.Context, p *Part, namespace string, around surroundings.Surroundings) *DescribedPod {
	if p.said == nil {
		return nil
	}
	d := &describer{description: p.said, part: p, root: r.Root, written: make(map[*document.Node]*document.Node)}
	object := workload.Identify(r.Root)
	if object.Namespace == "" {
		object.Namespace = namespace
	}
	pod, container := d.template()
	row := catalogue.BuiltIn().Row(p.said.row)
	env := script.ReadEnvironment(pod, container, nil)
	if at := p.Node.At(p.said.jmx...); len(p.said.jmx) > 0 && at != nil {
		d.openJMX(env, at)
	}
	settings := d.configuration()
	for _, mount := range container.Get("volumeMounts").Items() {
		// All data counts as the server's, wherever it keeps it below.
		settings[dataProperty(p.Role)] = workload.Setting{Value: mount.Get("mountPath").Text(), Known: true, Source: script.FromFile}
	}
	if voters := d.voters(ctx, object.Namespace, object.Name, around); voters > 0 {
		d.seat(settings, voters)
	}
	process := workload.Configured(workload.Process{
		Role: p.Role, Controller: p.Controller, KRaft: row.Product == catalogue.KafkaProduct && r.Root.At(p.said.zookeeper...) == nil,
		Distribution: row, Container: container, Reading: workload.NoContract,
		Version: row.Version.Of(catalogue.ParseReference(container.Get("image").Text()).Tag),
	}, pod, env, d.javaOptions(), settings)
	return &DescribedPod{
		Workload: &workload.Workload{Object: object, Root: r.Root, Pod: pod, Sidecar: mesh.FindSidecar(pod), Processes: []*workload.Process{process}},
		part:     p.Node, written: d.written,
	}
}

// dataProperty is the property that says where a server keeps its data.
func dataProperty(of catalogue.Role) string {
	if of == catalogue.ZooKeeper {
		return "dataDir"
	}
	return "log.dirs"
}

// describer reads one part.
type describer struct {
	*description
	part    *Part
	root    *document.Node
	written map[*document.Node]*document.Node
}

// template makes a pod of the nodes of the resource.
func (d *describer) template() (pod, container *document.Node) {
	mounts, volumes := d.temporaryVolumes()
	server := append(d.fields(d.server), document.NewString(d.container).WithKey("name"), mounts)
	container = document.View(server...)
	containers := document.NewSequence().WithKey("containers")
	containers.Children = []*document.Node{container}
	spec := append(d.fields(d.pod), containers, volumes)
	metadata := d.fields([]podField{{"labels", d.part.Labels}, {"annotations", d.part.Annotations}})
	return document.View(document.View(metadata...).WithKey("metadata"), document.View(spec...).WithKey("spec")), container
}

func (d *describer) fields(of []podField) (all []*document.Node) {
	for _, f := range of {
		if node := d.part.Node.At(f.from...); len(f.from) > 0 && node != nil {
			all = append(all, d.as(node, f.name))
		}
	}
	return all
}

// as returns a node of the resource under the name that it has in a pod.
func (d *describer) as(node *document.Node, name string) *document.Node {
	alias := node.As(name)
	d.written[alias] = node
	return alias
}

// ephemeral is what operators call storage that is deleted with the pod.
const ephemeral = "ephemeral"

// temporaryVolumes returns the data that is deleted with the pod, as mounts and volumes.
func (d *describer) temporaryVolumes() (mounts, volumes *document.Node) {
	mounts, volumes = document.NewSequence().WithKey("volumeMounts"), document.NewSequence().WithKey("volumes")
	add := func(directory string, why *document.Node) {
		name := "data-" + strconv.Itoa(len(volumes.Children))
		mounts.Children = append(mounts.Children, document.View(
			document.NewString(name).WithKey("name"), document.NewString(directory).WithKey("mountPath")))
		volumes.Children = append(volumes.Children, document.View(
			document.NewString(name).WithKey("name"), d.as(why, "emptyDir")))
	}
	storage := d.part.Node.At(d.storage...)
	switch kind := storage.Get("type"); {
	case len(d.storage) == 0:
	case storage.Text() == ephemeral:
		add(d.directory, storage)
	case kind.Text() == ephemeral:
		add(d.directory, kind)
	default:
		for _, volume := range storage.Get("volumes").Items() {
			if kind := volume.Get("type"); kind.Text() == ephemeral {
				add(d.directory+"-"+script.Scalar(volume.Get("id")), kind)
			}
		}
		for _, volume := range storage.Items() {
			if empty := volume.Get("emptyDir"); empty != nil {
				add(volume.Get("mountPath").Text(), empty)
			}
		}
	}
	return mounts, volumes
}

// openJMX says it as Strimzi tells its scripts.
func (d *describer) openJMX(env *script.Environment, at *document.Node) {
	env.Set(script.Variable{Name: "KAFKA_JMX_ENABLED", Value: "true", Known: true, Place: script.At(at)})
	if who := at.Get("authentication"); who != nil {
		env.Set(script.Variable{Name: "KAFKA_JMX_USERNAME", Place: script.At(who)})
	}
}

// javaOptions returns the command line of Java as far as the resource says it.
func (d *describer) javaOptions() []script.Word {
	words := []script.Word{{Text: "java", Known: true}}
	add := func(text string, node *document.Node) {
		words = append(words, script.Word{Text: text, Known: true, Place: script.At(node)})
	}
	for _, path := range d.java {
		options := d.part.Node.At(path...)
		for _, option := range options.Entries() {
			if text := script.Scalar(option); text != "" && strings.HasPrefix(option.Key, "-") {
				add(option.Key+text, option)
			}
		}
		for _, property := range options.Get("javaSystemProperties").Items() {
			add("-D"+property.Get("name").Text()+"="+script.Scalar(property.Get("value")), property)
		}
		for _, option := range options.Items() {
			add(option.Text(), option)
		}
		for option := range strings.FieldsSeq(options.Text()) {
			add(option, options)
		}
	}
	return words
}
