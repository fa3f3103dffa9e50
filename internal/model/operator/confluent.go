package operator

// confluent is Confluent for Kubernetes.
type confluent struct{ podsOnly }
