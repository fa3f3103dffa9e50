# Lines of ztunnel, and lines that Kafka and ZooKeeper log because of ambient mode, in the format of
# lines.yaml. They take precedence over that file. ztunnel's errors are those of src/proxy.rs in
# istio/ztunnel; a pattern must not depend on field syntax, which differs in its JSON format.

# Denials, which the ztunnel on the server's node logs
- lines: ['explicitly denied by: .../istio_converted_static_strict', 'explicitly denied by: .../converted_peer_authentication_']
  says: ztunnel rejected a plaintext connection, because a PeerAuthentication sets STRICT for the ambient pod.
  causes: [headless-ambient, outside-mesh, not-enrolled]
- lines: ['explicitly denied by: ']
  says: ztunnel denied the client because of an AuthorizationPolicy with action DENY. The line names it as NAMESPACE/NAME.
  causes: [denied, literal-domain, headless-ambient, waypoint-identity]
- lines: ['allow policies exist, but none allowed']
  says: AuthorizationPolicies with action ALLOW select the ambient pod, and ztunnel found no rule that allows the client.
  causes: [not-allowed, headless-ambient, http-allow, literal-domain, waypoint-identity]
- lines: [connection closed due to policy change, "closed because it's no longer allowed after a policy update"]
  says: ztunnel closed an open connection, because a changed AuthorizationPolicy or PeerAuthentication no longer allows it.
  normal: when a client's access is revoked on purpose
  causes: [authorization-policy, headless-ambient, literal-domain]

# Failures that the ztunnel on the client's node logs
- lines: ['http status: 401 Unauthorized']
  says: The ztunnel on the server's node denied the client. Its log names the policy.
  causes: [authorization-policy, http-allow, literal-domain]
- lines: [maybe a NetworkPolicy is blocking HBONE port 15008]
  says: ztunnel got no answer on port 15008 of the destination pod, which carries all HBONE connections.
  causes: [hbone-blocked, server-gone]
- lines: ['http status: 503 Service Unavailable']
  says: The HBONE tunnel reached the destination, but nothing accepted the connection on the pod's IP address and port.
  normal: while servers start or restart
  causes: [server-gone, loopback-in-ambient]
- lines: ['no healthy upstream: ']
  says: ztunnel found no ready endpoint for this Service address and port.
  causes: [server-gone, no-service-port]
- lines: ['unknown waypoint: ']
  says: The destination uses a waypoint, and ztunnel found no pod of that waypoint.
  causes: [waypoint-down]
- lines: ['identity verification error: peer did not present the expected SAN']
  says: The pod at the destination address has another identity than ztunnel expected.
  normal: for a moment when a new pod reuses an IP address
  causes: [stale-ztunnel]
- lines: ['identity verification error: peer did not present the expected trustdomain']
  says: ztunnel rejected a certificate from another trust domain.
  causes: [ztunnel-trust-domain]

# Either ztunnel
- lines: ['connection failed: Connection refused (os error 111)']
  says: Nothing is listening on the pod's IP address and port.
  normal: while servers start or restart
  causes: [server-gone, loopback-in-ambient]
- lines: [failed to fetch information about local workload, "timed out waiting for workload '...' from xds"]
  says: istiod has not told ztunnel about a pod on its node, so ztunnel rejects the pod's connections.
  causes: [stale-ztunnel]
- lines: [connection closed due to connection drain, connection failed to drain within the timeout]
  says: ztunnel closed an open connection, because the pod or ztunnel itself is stopping.
  normal: when a pod is deleted or ztunnel is upgraded
  causes: [ztunnel-restart]

# Servers. A TLS record starts with the bytes 16 03 01, which they read as a length of 36929xxxx.
- lines: ['Invalid receive (size = 36929', 'Len error 36929', 'Len error. ...advertised length of 36929']
  says: A plaintext port received a TLS handshake.
  causes: [other-tls, mutual-to-ambient, mtls-to-outside]
