package dev.sluice.kafka;

import java.util.Locale;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.AuthorizationResult;

/** The key of a request counter: API, version, resource and authorization result. */
final class CountedRequest {
    private static final String OTHER_ALLOWED = "type=requests,answer=allowed,request=" + ClientCounts.OTHER;
    private static final String OTHER_DENIED = "type=requests,answer=denied,request=" + ClientCounts.OTHER;

    private final ApiKeys request;
    private final short version;
    private final ResourceType type;
    private final String name;
    private final AuthorizationResult answer;

    CountedRequest(ApiKeys request, short version, ResourceType type, String name, AuthorizationResult answer) {
        this.request = request;
        this.version = version;
        this.type = type;
        this.name = name;
        this.answer = answer;
    }

    /** Returns the key to use when no detailed counter is left. */
    static String other(AuthorizationResult answer) {
        return answer == AuthorizationResult.ALLOWED ? OTHER_ALLOWED : OTHER_DENIED;
    }

    /**
     * Reports whether sluice acl diff reads the counter with this key: that of a topic, or of the
     * overflow. The exporter has no series for an empty name, which no topic has.
     */
    static boolean showsUsage(Object key) {
        if (key instanceof CountedRequest) {
            CountedRequest counted = (CountedRequest) key;
            return counted.type == ResourceType.TOPIC && !counted.name.isEmpty();
        }
        return key.equals(OTHER_ALLOWED) || key.equals(OTHER_DENIED);
    }

    @Override
    public boolean equals(Object other) {
        if (!(other instanceof CountedRequest)) {
            return false;
        }
        CountedRequest that = (CountedRequest) other;
        return request == that.request && version == that.version && type == that.type && answer == that.answer
            && name.equals(that.name);
    }

    @Override
    public int hashCode() {
        return ((name.hashCode() * 31 + request.id) * 31 + version) * 31 + answer.ordinal();
    }

    /** Formats the key as MBean name properties. */
    @Override
    public String toString() {
        return "type=requests,answer=" + answer.name().toLowerCase(Locale.ROOT) + ",request=" + request.name + ",version=" + version
            + ",deprecated=" + request.isVersionDeprecated(version) + ",resource=" + type.name().toLowerCase(Locale.ROOT)
            + ",resource-name=" + MetricNames.escape(name);
    }
}
