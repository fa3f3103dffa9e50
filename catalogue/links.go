package catalogue

import "strings"

// ServiceLinks is the effect of service link variables, such as KAFKA_PORT, on an image.
type ServiceLinks string

// The values of ServiceLinks.
const (
	// LinksIgnored means that the image does not read them.
	LinksIgnored ServiceLinks = "ignored"
	// LinksBecomeSettings means that they become unintended properties.
	LinksBecomeSettings ServiceLinks = "become-settings"
	// LinksStopStart means that the image fails to start.
	LinksStopStart ServiceLinks = "stop-start"
)

// LinkService returns the name of the Service that produces LinkVariable, such as "kafka" for
// KAFKA_PORT. It returns "" if the image ignores service links.
func (d *Distribution) LinkService() string {
	return strings.ReplaceAll(strings.ToLower(strings.TrimSuffix(d.LinkVariable, "_PORT")), "_", "-")
}
