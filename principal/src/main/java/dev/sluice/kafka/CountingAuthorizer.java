package dev.sluice.kafka;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;

/**
 * Kafka's StandardAuthorizer, extended to count requests by client and result, and optionally to allow
 * single partitions and write the audit log. Use {@link CountingAclAuthorizer} in ZooKeeper mode.
 */
public final class CountingAuthorizer extends StandardAuthorizer {
    /** A constant, so that using it does not load StandardAuthorizer, which clients lack. */
    static final String NAME = "dev.sluice.kafka.CountingAuthorizer";

    private final AnswerCounts counts = new AnswerCounts();
    private final AuthorizerAudit audit = new AuthorizerAudit();
    /** Null unless partition ACLs are on. */
    private volatile PartitionAcls partitions;

    /** Called by Kafka. */
    public CountingAuthorizer() {}

    @Override
    public void configure(Map<String, ?> properties) {
        super.configure(properties);
        counts.configure(properties);
        audit.configure(properties);
        partitions = PartitionAcls.start(properties, KafkaVersion.running());
    }

    @Override
    public void loadSnapshot(Map<Uuid, StandardAcl> acls) {
        super.loadSnapshot(acls);
        if (partitions != null) {
            Map<Uuid, AclBinding> bindings = new HashMap<>();
            acls.forEach((id, acl) -> bindings.put(id, acl.toBinding()));
            partitions.index().replace(bindings);
        }
    }

    @Override
    public void addAcl(Uuid id, StandardAcl acl) {
        super.addAcl(id, acl);
        if (partitions != null) {
            partitions.index().add(id, acl.toBinding());
        }
    }

    @Override
    public void removeAcl(Uuid id) {
        super.removeAcl(id);
        if (partitions != null) {
            partitions.index().remove(id);
        }
    }

    @Override
    public List<? extends CompletionStage<AclCreateResult>> createAcls(AuthorizableRequestContext context, List<AclBinding> acls) {
        List<? extends CompletionStage<AclCreateResult>> results = super.createAcls(context, acls);
        audit.record(log -> log.creating(context, acls, results));
        return results;
    }

    @Override
    public List<? extends CompletionStage<AclDeleteResult>> deleteAcls(AuthorizableRequestContext context, List<AclBindingFilter> filters) {
        List<? extends CompletionStage<AclDeleteResult>> results = super.deleteAcls(context, filters);
        audit.record(log -> log.deleting(context, results));
        return results;
    }

    @Override
    public void completeInitialLoad() {
        if (partitions != null) {
            partitions.loaded();
        }
        super.completeInitialLoad();
    }

    @Override
    public void close() throws IOException {
        audit.close();
        if (partitions != null) {
            partitions.close();
        }
        super.close();
    }

    @Override
    public List<AuthorizationResult> authorize(AuthorizableRequestContext context, List<Action> actions) {
        if (partitions == null || !partitions.concerns(context)) {
            return askKafka(context, actions);
        }
        // Grants come first, because Kafka would log a denial for every request that they allow.
        List<AuthorizationResult> answers = new ArrayList<>(actions.size());
        for (Action action : actions) {
            List<Action> grants = partitions.allowing(context, action);
            if (grants == null) {
                answers.addAll(askKafka(context, Collections.singletonList(action)));
            } else {
                answers.add(AuthorizationResult.ALLOWED);
                counts.granted(context, action, grants);
                if (action.logIfAllowed()) {
                    audit.record(log -> log.decided(context, action, AuthorizationResult.ALLOWED));
                }
            }
        }
        return answers;
    }

    private List<AuthorizationResult> askKafka(AuthorizableRequestContext context, List<Action> actions) {
        List<AuthorizationResult> answers = super.authorize(context, actions);
        counts.answered(context, actions, answers);
        return audit.answered(context, actions, answers);
    }

    @Override
    public AuthorizationResult authorizeByResourceType(AuthorizableRequestContext context, AclOperation operation, ResourceType type) {
        AuthorizationResult answer = super.authorizeByResourceType(context, operation, type);
        counts.answeredForAny(context, type, answer);
        if (answer == AuthorizationResult.DENIED) {
            audit.record(log -> log.denied(context, operation, type, null));
        }
        return answer;
    }
}
