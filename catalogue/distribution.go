package catalogue

import (
	"path"
	"regexp"
	"slices"
	"sync/atomic"
)

// Distribution is a catalogue entry: one way of packaging Kafka, ZooKeeper or a related component.
// It is the schema of the YAML files in distributions/, whose README explains how to write one.
// Unknown fields are errors.
type Distribution struct {
	// Name is the entry's stable identifier and file name, such as "bitnami-zookeeper".
	Name string `yaml:"name"`
	// Title is the display name.
	Title string `yaml:"title"`
	// Product is the software that the distribution packages.
	Product Product `yaml:"product"`
	// Reference is the URL of the image's documentation.
	Reference string `yaml:"reference"`

	// Images lists the images that contain the distribution. An entry without images is matched by
	// its command line alone, in any image.
	Images []Image `yaml:"images"`
	// Version describes how to read the product version from an image tag.
	Version Version `yaml:"version"`

	// Entrypoint and Command are the image's ENTRYPOINT and CMD, which a container's command and
	// args override.
	Entrypoint []string `yaml:"entrypoint"`
	Command    []string `yaml:"command"`
	// Starts lists the command lines that start the server.
	Starts []Start `yaml:"starts"`
	// Generic marks an entry for the product's upstream scripts, which any image may contain. If
	// the image has its own entry, that entry takes precedence.
	Generic bool `yaml:"generic"`
	// Configures lists the programs that generate the config from the environment, and then either
	// run their remaining arguments or return to the calling script.
	Configures []string `yaml:"configures"`
	// Configuration lists the config files that affect whether the environment is read.
	Configuration []ConfigurationFile `yaml:"configuration"`
	// Setters lists the image's programs that set a single property in a file, as used in init
	// container scripts.
	Setters []Setter `yaml:"setters"`
	// Environment describes how environment variables map to properties. Omit it if the image reads
	// none.
	Environment *Environment `yaml:"environment"`

	// Defaults holds the values of properties that are not set.
	Defaults map[string]string `yaml:"defaults"`
	// Derived lists the properties that the image computes from others.
	Derived []Derived `yaml:"derived"`
	// Roles lists hints for the role of a Kafka process whose process.roles is unknown. The first
	// match wins. Without one, the process is a broker.
	Roles []RoleHint `yaml:"roles"`
	// KRaftVariables lists variables that are set only in KRaft mode.
	KRaftVariables []string `yaml:"kraftVariables"`
	// Ports holds the server's ports, keyed by purpose.
	Ports map[string]int `yaml:"ports"`
	// ServiceLinks is the effect of service link variables on the image.
	ServiceLinks ServiceLinks `yaml:"serviceLinks"`
	// LinkVariable is the service link variable that causes the effect, such as KAFKA_PORT from a
	// Service named kafka.
	LinkVariable string `yaml:"linkVariable"`
	// LinksUntil is the product version, such as "3.0", from which LinkVariable no longer maps to a
	// valid property. It may still discard a built-in config.
	LinksUntil string `yaml:"linksUntil"`
	// Rewrite describes how to add a line to a config file that an image script generates right
	// before it starts the server. Omit it if there is no such script or no need.
	Rewrite *Rewrite `yaml:"rewrite"`
	// Flag is a variable that the start script passes to the server as one argument, however the
	// server is configured. It is optional.
	Flag *Flag `yaml:"flag"`
	// Owner is the operator that generates the pods, if any.
	Owner *Owner `yaml:"owner"`
}

// Flag is a variable that becomes one argument of the server's command line.
type Flag struct {
	Variable string `yaml:"variable"`
	// Override is the option that takes property=value in the same argument, as in --override=a=b.
	Override string `yaml:"override"`
}

// Product is the software that a distribution packages.
type Product string

// The products. Except for KafkaProduct, a product's processes have the role of the same name.
const (
	KafkaProduct          Product = "kafka"
	ZooKeeperProduct      Product = Product(ZooKeeper)
	ConnectProduct        Product = Product(Connect)
	MirrorMakerProduct    Product = Product(MirrorMaker)
	SchemaRegistryProduct Product = Product(SchemaRegistry)
	CruiseControlProduct  Product = Product(CruiseControl)
	BridgeProduct         Product = Product(Bridge)
	ClientProduct         Product = Product(Client)
	// AnyProduct is determined by the pod's role annotation. Its entry has no images or starts.
	AnyProduct Product = "any"
)

var products = []Product{
	KafkaProduct, ZooKeeperProduct, ConnectProduct, MirrorMakerProduct, SchemaRegistryProduct,
	CruiseControlProduct, BridgeProduct, ClientProduct, AnyProduct,
}

// Products returns all products.
func Products() []Product { return slices.Clone(products) }

// Image matches container images. All fields that are set must match, and the most specific
// matching Image wins.
type Image struct {
	// Repository is matched against the trailing components of the image's repository, and "*"
	// matches any text within a component, as in "bitnami*/kafka". With a leading slash it must
	// match the whole repository, excluding the registry.
	Repository string `json:"repository" yaml:"repository"`
	// Tags lists patterns with the same wildcard, one of which must match the tag.
	Tags []string `json:"tags,omitempty" yaml:"tags"`
	// Variables lists environment variables, one of which the container must set. Use it if the
	// repository name is ambiguous.
	Variables []string `json:"variables,omitempty" yaml:"variables"`
	// Mounts lists paths. The container must have a mount at or below one of them.
	Mounts []string `json:"mounts,omitempty" yaml:"mounts"`

	components []Pattern
	tags       []Pattern
	whole      bool
	// weight measures how specific the Image is.
	weight int
}

// Version describes how to read the product version from an image tag.
type Version struct {
	// Tags lists regular expressions. The first capture group of the first match is the version.
	// Without any, the version is unknown.
	Tags []string `yaml:"tags"`
	// Releases maps the "major.minor" of a distribution with its own version scheme to the product
	// version. The version of an unlisted release is unknown.
	Releases map[string]string `yaml:"releases"`

	compiled []*regexp.Regexp
}

// Start is a command line that starts the server.
type Start struct {
	// Program is the program's file name, or its absolute path. It is empty if Class is set.
	Program string `json:"program,omitempty" yaml:"program"`
	// Class is a Java main class that is passed to java or kafka-run-class.sh.
	Class string `json:"class,omitempty" yaml:"class"`
	// Arguments lists words, one of which must be among the arguments.
	Arguments []string `json:"arguments,omitempty" yaml:"arguments"`
	// Files lists config files, one of which must be named on the command line.
	Files []string `json:"files,omitempty" yaml:"files"`
	// Reads is the config file of a program that takes none on its command line.
	Reads string `json:"reads,omitempty" yaml:"reads"`
	// Labels holds labels that the pod must have.
	Labels map[string]string `json:"labels,omitempty" yaml:"labels"`
	// ReadsEnvironment is true if the program itself generates the config from the environment.
	ReadsEnvironment bool `json:"readsEnvironment,omitempty" yaml:"readsEnvironment"`
	// Assigns is true if the program treats NAME=value arguments as variables.
	Assigns bool `json:"assigns,omitempty" yaml:"assigns"`
	// Override is the option that takes property=value, if any.
	Override string `json:"override,omitempty" yaml:"override"`
	// Options maps dedicated options, such as --tick_time in --tick_time=2000, to their properties.
	Options map[string]string `json:"options,omitempty" yaml:"options"`
	// Anywhere is true if the command is unique to the distribution, so that it identifies it in
	// any image. The most specific matching start wins.
	Anywhere bool `json:"anywhere,omitempty" yaml:"anywhere"`

	// weight measures how specific the Start is.
	weight int
}

// ConfigurationFile is a config file that a container may mount.
type ConfigurationFile struct {
	Directory string `yaml:"directory"`
	File      string `yaml:"file"`
	// DirectoryVariable is the variable that overrides Directory.
	DirectoryVariable string `yaml:"directoryVariable"`
	// Effect is how the file, if present, interacts with the environment.
	Effect FileEffect `yaml:"effect"`
	// WrittenBy is the program in Configures that generates the file from the variables and
	// returns. The calling script can then append to the file before it starts the server.
	WrittenBy string `yaml:"writtenBy"`

	// whole is the full path of the file.
	whole string
}

// In returns the directory and the full path of the file. A non-empty moved overrides the
// directory.
func (f *ConfigurationFile) In(moved string) (directory, whole string) {
	if moved == "" {
		return f.Directory, f.whole
	}
	return path.Clean(moved), path.Join(moved, f.File)
}

// Setter is a program or shell function in the image that sets one property in a file. Its
// arguments are the property and the value.
type Setter struct {
	Program string `yaml:"program"`
	// FileVariable is the variable that holds the file's path.
	FileVariable string `yaml:"fileVariable"`
}

// FileEffect is how a mounted config file interacts with the environment.
type FileEffect string

// The values of FileEffect.
const (
	// Replaces means that the environment is ignored.
	Replaces FileEffect = "replaces"
	// Underlies means that the environment is applied on top of the file.
	Underlies FileEffect = "underlies"
)

// Environment describes how an image converts variables into properties.
type Environment struct {
	// Sources are applied in order, so later ones win. Sluice sets a new property through the first
	// source that supports it.
	Sources []Source `yaml:"sources"`
	// AllOrNothing is true if the image discards its default config, BuiltIn, as soon as any config
	// variable is set.
	AllOrNothing bool `yaml:"allOrNothing"`
	// BuiltIn holds the properties of that default config.
	BuiltIn map[string]string `yaml:"builtIn"`
	// FileSuffix is the suffix of variables that name a file to read the value from, as in
	// NAME_FILE.
	FileSuffix string `yaml:"fileSuffix"`
	// Commands maps a property to a variable with a shell command. The start script uses the command's
	// output if the property's own variable is empty.
	Commands map[string]string `yaml:"commands"`
	// OnlyWith lists variables that identify the releases that read the environment. A container
	// that sets none of them reads its config file instead.
	OnlyWith []string `yaml:"onlyWith"`
	// Security is set if the start script computes a client's security protocol.
	Security *Security `yaml:"security"`
}

// Security describes how a start script chooses between PLAINTEXT, SSL, SASL_PLAINTEXT and SASL_SSL.
type Security struct {
	// Property receives the protocol.
	Property string `yaml:"property"`
	// TLS lists variables that enable TLS if they are "true".
	TLS []string `yaml:"tls"`
	// SASL lists variables that enable SASL if they are not empty.
	SASL []string `yaml:"sasl"`
}

// Source is one step in converting variables into properties. Exactly one of Variables, Switches,
// Rule and List must be set.
type Source struct {
	// Variables maps individual variables to properties.
	Variables map[string]*Variable `yaml:"variables"`
	// EmptyIsUnset is true if an empty value of one of the Variables counts as unset.
	EmptyIsUnset bool `yaml:"emptyIsUnset"`
	// Switches holds the variables that enable a feature, by name.
	Switches map[string]*Switch `yaml:"switches"`
	// Rule converts every variable with a prefix into a property.
	Rule *Rule `yaml:"rule"`
	// List is a variable that holds several property=value entries.
	List *List `yaml:"list"`

	// byProperty is the inverse of Variables or Switches, with sorted names.
	byProperty map[string][]string
}

// Variable is the property that one variable sets. It is written as just the property name, unless
// the image has its own syntax for booleans.
//
// The property "servers" stands for ZooKeeper's server.1, server.2 and so on. Each image takes them
// as one list in its own syntax, which Sluice keeps as written. If a script generates the list, the
// value is the script's input: the number of servers or their names.
type Variable struct {
	Property string `yaml:"property"`
	// True and False are the image's boolean values. Like Bitnami's scripts, Sluice reads "yes",
	// "true" and "1" as true, ignoring case, and anything else as false.
	True  string `yaml:"true"`
	False string `yaml:"false"`
}

// Switch is a property that the image sets only if a variable is true.
type Switch struct {
	Property string `yaml:"property"`
	// Value is the property's value, unless the variable named in ValueFrom is set.
	Value     string `yaml:"value"`
	ValueFrom string `yaml:"valueFrom"`
}

// Rule converts variable names into property names. It removes the prefix, applies Replace from
// left to right with the first matching pair at each position, lowercases the name unless KeepCase
// is set, and applies Respell.
type Rule struct {
	Prefix   string `yaml:"prefix"`
	KeepCase bool   `yaml:"keepCase"`
	// Replace lists replacements, longest first, such as "___" to "-".
	Replace []Pair `yaml:"replace"`
	// Respell corrects individual words in the resulting name.
	Respell []Pair `yaml:"respell"`
	// Exclude lists variables with the prefix that are not properties.
	Exclude []string `yaml:"exclude"`

	excluded map[string]bool
	// reversed is the inverse of Replace.
	reversed []Pair
	// rewords is true if a replacement introduces letters.
	rewords bool
	// spellings caches the variable names of properties.
	spellings atomic.Pointer[map[string]spelling]
}

// Pair is one replacement.
type Pair struct {
	From string `yaml:"from"`
	To   string `yaml:"to"`
}

// List is a variable that holds several property=value entries.
type List struct {
	Variable string `yaml:"variable"`
	// Separator separates the entries. A space stands for any whitespace.
	Separator string `yaml:"separator"`
}

// Derived is a listeners property whose default is another listeners property with a different
// host.
type Derived struct {
	Property string `yaml:"property"`
	From     string `yaml:"from"`
	Host     string `yaml:"host"`
}

// RoleHint is evidence for the roles of a Kafka process. All fields that are set must match.
type RoleHint struct {
	// Labels holds labels that the pod must have.
	Labels map[string]string `yaml:"labels"`
	// PortName is the name of a port that the container must declare.
	PortName string `yaml:"portName"`
	// File is a suffix of the config file's path on the command line.
	File string `yaml:"file"`
	// Roles has the format of process.roles, such as "broker,controller". It implies KRaft mode.
	Roles string `yaml:"roles"`
}
