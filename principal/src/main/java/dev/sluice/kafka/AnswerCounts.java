package dev.sluice.kafka;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;

/**
 * Counts what an authorizer was asked, and answered. Kafka also asks what a client might do, or may see of a list;
 * it marks what belongs into an audit log, and only that is counted.
 */
final class AnswerCounts {
    /** Characters of the longest name that a topic can have. */
    private static final int LONGEST_NAME = 249;

    private final Observer observer = new Observer();

    void configure(Map<String, ?> properties) {
        observer.configure(properties);
    }

    void answered(AuthorizableRequestContext context, List<Action> actions, List<AuthorizationResult> answers) {
        observer.observe((clients, counts) -> {
            for (int i = 0; i < answers.size(); i++) {
                Action action = actions.get(i);
                AuthorizationResult answer = answers.get(i);
                boolean denied = answer == AuthorizationResult.DENIED;
                if ((denied ? action.logIfDenied() : action.logIfAllowed()) && !isProbe(action)) {
                    count(clients, counts, context, action.resourcePattern().resourceType(), action.resourcePattern().name(), answer);
                }
            }
        });
    }

    /** Authorizer.authorizeByResourceType detects super users with a made-up resource that no request refers to. */
    private static boolean isProbe(Action action) {
        return action.resourceReferenceCount() == 0 && action.resourcePattern().name().equals("hardcode");
    }

    /** A producer is asked so whether it may write to any topic at all, before it says to which. */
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
            return; // heartbeats and the like
        }
        counts.add(clients.of(context.principal()),
            new CountedRequest(request, version, type, name.length() > LONGEST_NAME ? ClientCounts.OTHER : name, answer),
            CountedRequest.other(answer));
    }
}
