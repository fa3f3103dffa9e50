package dev.sluice.kafka;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;

/**
 * Kafka's StandardAuthorizer, extended to count requests by client and result. Use {@link
 * CountingAclAuthorizer} in ZooKeeper mode.
 */
public final class CountingAuthorizer extends StandardAuthorizer {
    private final AnswerCounts counts = new AnswerCounts();

    /** Called by Kafka. */
    public CountingAuthorizer() {}

    @Override
    public void configure(Map<String, ?> properties) {
        super.configure(properties);
        counts.configure(properties);
    }

    @Override
    public List<AuthorizationResult> authorize(AuthorizableRequestContext context, List<Action> actions) {
        List<AuthorizationResult> answers = super.authorize(context, actions);
        counts.answered(context, actions, answers);
        return answers;
    }

    @Override
    public AuthorizationResult authorizeByResourceType(AuthorizableRequestContext context, AclOperation operation, ResourceType type) {
        AuthorizationResult answer = super.authorizeByResourceType(context, operation, type);
        counts.answeredForAny(context, type, answer);
        return answer;
    }
}
