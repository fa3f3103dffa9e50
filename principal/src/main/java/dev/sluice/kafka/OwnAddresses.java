package dev.sluice.kafka;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects connections to this pod's own address, which Istio's iptables rules do not redirect to
 * the sidecar.
 *
 * <p>Kafka passes only the hostname. It has just resolved that name, so the lookup hits the JVM's
 * DNS cache.
 */
final class OwnAddresses {
    private static final Logger log = LoggerFactory.getLogger(OwnAddresses.class);

    private OwnAddresses() {}

    /** Returns whether every address of the host is local. */
    static boolean include(String host) {
        InetAddress[] addresses;
        try {
            addresses = InetAddress.getAllByName(host);
        } catch (UnknownHostException e) {
            return false; // Kafka reports the connection failure
        }
        int own = 0;
        for (InetAddress address : addresses) {
            if (isOwn(address)) {
                own++;
            }
        }
        if (own > 0 && own < addresses.length) {
            log.warn("{} resolves to both this node and other nodes. If Kafka picks this node's address, the connection is rejected "
                + "and Kafka retries with another. List the nodes individually.", host);
        }
        return own == addresses.length;
    }

    private static boolean isOwn(InetAddress address) {
        if (address.isLoopbackAddress() || address.isAnyLocalAddress()) {
            return true;
        }
        try {
            return NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException e) {
            log.warn("Cannot tell whether {} is an address of this machine", address.getHostAddress(), e);
            return false;
        }
    }
}
