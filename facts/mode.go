package facts

import "github.com/sluice-dev/sluice/mesh"

// MeshModeFact is the name of the fact that a rule's modes refer to.
const MeshModeFact = "mesh_mode"

// MeshMode returns the row for the fact mesh_mode. of names the pod or pods that it describes.
func MeshMode[S Instance](of string, mode func(S) mesh.Mode, at func(S) Place) Row {
	return Text(MeshModeFact, []string{string(mesh.SidecarMode), string(mesh.AmbientMode), string(mesh.NoMesh), string(mesh.UnknownMode)},
		"the data plane mode of "+of+"; unknown if more than one is possible",
		func(s S) any { return string(mode(s)) }, at)
}
