package operated

// Requests holds what a command asks the mutators to write to a resource. They are no settings, so that
// the webhook can never be asked for them.
type Requests struct {
	// SuperUsers lists service accounts as NAMESPACE/NAME.
	SuperUsers []string
}
