package script

import "github.com/sluice-dev/sluice/document"

// Images provides the knowledge about images that a pod's scripts do not contain.
type Images interface {
	// Of returns the description of a container's image.
	Of(container *document.Node) Image
	// Configures reports whether a program generates the config from the environment. makes is true
	// if it writes a file and returns, rather than running its remaining arguments.
	Configures(program string) (configures, makes bool)
	// Sets returns the variable that names the file in which a program sets a property, given as
	// its first two arguments. ok is false for other programs.
	Sets(program string) (fileVariable string, ok bool)
}

// Image describes one image.
type Image interface {
	// Declares returns the image's ENTRYPOINT and CMD.
	Declares() (entrypoint, command []string)
	// Made returns the files that a program in the image generates from the environment.
	Made(program string, env *Environment) []string
}
