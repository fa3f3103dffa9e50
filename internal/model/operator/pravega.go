package operator

// pravega is Pravega's ZooKeeper operator.
type pravega struct{ podsOnly }
