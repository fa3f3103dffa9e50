package dev.sluice.kafka;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;

/**
 * The equivalent of {@link CountingAuthorizer} for ZooKeeper mode. It loads AclAuthorizer by
 * reflection, because that class is written in Scala and was removed in Kafka 4.
 */
public final class CountingAclAuthorizer implements Authorizer {
    private static final String ACL_AUTHORIZER = "kafka.security.authorizer.AclAuthorizer";

    private final AnswerCounts counts = new AnswerCounts();
    private final AuthorizerAudit audit = new AuthorizerAudit();
    private final Authorizer delegate;

    /**
     * Called by Kafka.
     *
     * @throws ConfigException if this Kafka version has no AclAuthorizer
     */
    public CountingAclAuthorizer() {
        try {
            delegate = (Authorizer) Class.forName(ACL_AUTHORIZER).getDeclaredConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new ConfigException("authorizer.class.name", getClass().getName(), "this Kafka has no " + ACL_AUTHORIZER + "; use "
                + CountingAuthorizer.class.getName());
        }
    }

    @Override
    public void configure(Map<String, ?> properties) {
        delegate.configure(properties);
        counts.configure(properties);
        audit.configure(properties);
        if (FeaturesConfig.read(properties).partitionAcls()) {
            Feature.PARTITION_ACLS.turnOff("they need KRaft, and this broker uses ZooKeeper");
        }
    }

    @Override
    public List<AuthorizationResult> authorize(AuthorizableRequestContext context, List<Action> actions) {
        List<AuthorizationResult> answers = delegate.authorize(context, actions);
        counts.answered(context, actions, answers);
        return audit.answered(context, actions, answers);
    }

    @Override
    public AuthorizationResult authorizeByResourceType(AuthorizableRequestContext context, AclOperation operation, ResourceType type) {
        AuthorizationResult answer = delegate.authorizeByResourceType(context, operation, type);
        counts.answeredForAny(context, type, answer);
        if (answer == AuthorizationResult.DENIED) {
            audit.record(log -> log.denied(context, operation, type, null));
        }
        return answer;
    }

    @Override
    public Map<Endpoint, ? extends CompletionStage<Void>> start(AuthorizerServerInfo server) {
        return delegate.start(server);
    }

    @Override
    public List<? extends CompletionStage<AclCreateResult>> createAcls(AuthorizableRequestContext context, List<AclBinding> acls) {
        List<? extends CompletionStage<AclCreateResult>> results = delegate.createAcls(context, acls);
        audit.record(log -> log.creating(context, acls, results));
        return results;
    }

    @Override
    public List<? extends CompletionStage<AclDeleteResult>> deleteAcls(AuthorizableRequestContext context, List<AclBindingFilter> filters) {
        List<? extends CompletionStage<AclDeleteResult>> results = delegate.deleteAcls(context, filters);
        audit.record(log -> log.deleting(context, results));
        return results;
    }

    @Override
    public Iterable<AclBinding> acls(AclBindingFilter filter) {
        return delegate.acls(filter);
    }

    @Override
    public int aclCount() {
        return delegate.aclCount();
    }

    @Override
    public void close() throws IOException {
        audit.close();
        delegate.close();
    }
}
