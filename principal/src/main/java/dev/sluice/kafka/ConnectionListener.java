package dev.sluice.kafka;

/** Is notified of accepted and rejected connections. */
interface ConnectionListener {
    /**
     * Ignores everything. It is used for Kafka's startup check of the engines, which is not a real
     * connection.
     */
    ConnectionListener NONE = new ConnectionListener() {
        @Override
        public void accepted(MeshPrincipal client) {}

        @Override
        public void refused(Refusal refusal, String peerHost) {}
    };

    void accepted(MeshPrincipal client);

    /**
     * Records a rejection.
     *
     * @param peerHost the socket's remote address, which is usually the sidecar
     */
    void refused(Refusal refusal, String peerHost);
}
