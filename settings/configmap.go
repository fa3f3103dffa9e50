package settings

// In a cluster the settings are stored in a ConfigMap. A second ConfigMap holds the last valid
// settings.
const (
	// ConfigMapKey is the data key in both ConfigMaps.
	ConfigMapKey = "settings.yaml"
	// LastSuffix is appended to the first ConfigMap's name to name the second.
	LastSuffix = "-last-settings"
)
