package dev.sluice.kafka;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts an authorizer's decisions. Kafka also calls the authorizer to filter lists and to report
 * authorized operations. Only the actions that Kafka marks for audit logging are counted,
 * and passed to the {@link FirstUseLog}.
 */
final class AnswerCounts {
    /** Kafka's maximum length of a topic name. */
    private static final int LONGEST_NAME = 249;
    /** The logger in which Kafka's authorizer records its own decisions. */
    private static final Logger AUDIT = LoggerFactory.getLogger("kafka.authorizer.logger");

    private final Observer observer = Observer.ofAuthorizer();
    /** Null unless learning is on. */
    private volatile FirstUseLog firstUses;

    void configure(Map<String, ?> properties) {
        observer.configure(properties);
        int limit = ClientsConfig.read(properties).firstUses();
        firstUses = limit == 0 ? null : new FirstUseLog(limit, properties);
    }

    void answered(AuthorizableRequestContext context, List<Action> actions, List<AuthorizationResult> answers) {
        observer.observe((clients, counts) -> {
            for (int i = 0; i < answers.size(); i++) {
                Action action = actions.get(i);
                AuthorizationResult answer = answers.get(i);
                if (isAudited(action, answer)) {
                    count(clients, counts, context, action.resourcePattern().resourceType(), action.resourcePattern().name(), answer);
                    if (firstUses != null) {
                        firstUses.record(context, action, answer);
                    }
                }
            }
        });
    }

    /**
     * Counts an action that partition grants allowed. The logs name the partitions, so that the ACLs
     * learned from them do not cover the whole topic.
     */
    void granted(AuthorizableRequestContext context, Action action, List<Action> grants) {
        if (!action.logIfAllowed()) {
            return;
        }
        observer.observe((clients, counts) -> {
            count(clients, counts, context, ResourceType.TOPIC, action.resourcePattern().name(), AuthorizationResult.ALLOWED);
            for (Action grant : grants) {
                if (firstUses != null) {
                    firstUses.record(context, grant, AuthorizationResult.ALLOWED);
                }
                if (AUDIT.isDebugEnabled()) {
                    AUDIT.debug(AuditLine.of(context, grant, AuthorizationResult.ALLOWED, "PartitionGrant"));
                }
            }
        });
    }

    static boolean isAudited(Action action, AuthorizationResult answer) {
        return (answer == AuthorizationResult.DENIED ? action.logIfDenied() : action.logIfAllowed()) && !isProbe(action);
    }

    /** Authorizer.authorizeByResourceType detects super users with a made-up resource that no request refers to. */
    private static boolean isProbe(Action action) {
        return action.resourceReferenceCount() == 0 && action.resourcePattern().name().equals("hardcode");
    }

    /**
     * Counts the check whether a producer may write to any topic, which precedes its first produce
     * request.
     */
    void answeredForAny(AuthorizableRequestContext context, ResourceType type, AuthorizationResult answer) {
        if (answer == AuthorizationResult.DENIED) {
            observer.observe((clients, counts) -> count(clients, counts, context, type, "any", answer));
        }
    }

    private static void count(Clients clients, ClientCounts counts, AuthorizableRequestContext context, ResourceType type, String name,
            AuthorizationResult answer) {
        ApiKeys request = ApiKeys.forId(context.requestType());
        short version = (short) context.requestVersion();
        if (answer == AuthorizationResult.ALLOWED && type != ResourceType.TOPIC && !request.isVersionDeprecated(version)) {
            return; // heartbeats and similar requests
        }
        counts.add(clients.of(context.principal()),
            new CountedRequest(request, version, type, name.length() > LONGEST_NAME ? ClientCounts.OTHER : name, answer),
            CountedRequest.other(answer));
    }
}
