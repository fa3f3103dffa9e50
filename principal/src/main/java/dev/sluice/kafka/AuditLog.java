package dev.sluice.kafka;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;

/** Turns connections, decisions and changes of ACLs into the events of docs/audit-log.md. */
final class AuditLog implements ConnectionListener {
    /** Shared, because a combined node has two authorizers, and Kafka gives a listener no reference to either. */
    private static volatile AuditLog ofThisJvm;
    private static int authorizers;

    private final PodAddresses pods = new PodAddresses();
    private final AuditWriter writer;

    private AuditLog(AuditConfig config) {
        writer = new AuditWriter(config, AuditOutput.of(config));
    }

    /** Returns null if the log is not requested or cannot work. Otherwise the caller must {@link #release} it once. */
    static synchronized AuditLog acquire(Map<String, ?> properties, String kafkaVersion) {
        AuditConfig config = AuditConfig.read(properties);
        if (!config.requested()) {
            return null;
        }
        if (ofThisJvm == null) {
            if (Feature.AUDIT_LOG.start(kafkaVersion, () -> requestName(0)) == null) {
                return null;
            }
            ofThisJvm = new AuditLog(config);
        }
        authorizers++;
        return ofThisJvm;
    }

    static synchronized void release() {
        if (--authorizers == 0) {
            ofThisJvm.writer.close();
            ofThisJvm = null;
        }
    }

    /** Lets a listener report that the log is requested on a node whose authorizer will not start it. */
    static void checkAuthorizer(Map<String, ?> properties) {
        String authorizer = String.valueOf(properties.get("authorizer.class.name"));
        if (AuditConfig.read(properties).requested() && !authorizer.equals(CountingAuthorizer.NAME)
                && !authorizer.equals(CountingAclAuthorizer.class.getName())) {
            Feature.AUDIT_LOG.turnOff("authorizer.class.name is not " + CountingAuthorizer.NAME + ", or CountingAclAuthorizer in ZooKeeper mode");
        }
    }

    static ConnectionListener connections() {
        AuditLog running = ofThisJvm;
        return running == null ? NONE : running;
    }

    @Override
    public void accepted(MeshPrincipal client) {
        pods.add(client);
        writer.add(new AuditEvent("connection").with("principal", client.kafkaPrincipal().toString()).with("podIP", PodAddresses.ip(client.source())));
    }

    @Override
    public void refused(Refusal refusal, String peerHost) {
        writer.add(new AuditEvent("rejected").with("reason", refusal.reason().code())
            .with("podIP", refusal.proven() && refusal.source() != null ? PodAddresses.ip(refusal.source()) : null).with("peerIP", peerHost));
    }

    void decided(AuthorizableRequestContext context, Action action, AuthorizationResult answer) {
        AclOperation operation = action.operation();
        ResourcePattern resource = action.resourcePattern();
        String request = requestName(context.requestType());
        if (answer == AuthorizationResult.DENIED) {
            denied(context, operation, resource.resourceType(), resource.name());
        } else if (isChange(operation, request)) {
            writer.addChange(event("admin", context, operation, resource.resourceType(), resource.name()));
        } else if (operation == AclOperation.READ || operation == AclOperation.WRITE || resource.resourceType() == ResourceType.CLUSTER) {
            writer.summarize(context.principal(), action, request);
        }
    }

    /** The name is null if the client lacks the permission on every resource of the type. */
    void denied(AuthorizableRequestContext context, AclOperation operation, ResourceType type, String name) {
        writer.add(event("denied", context, operation, type, name));
    }

    void drop() {
        writer.drop();
    }

    private static boolean isChange(AclOperation operation, String request) {
        switch (operation) {
            case CREATE:
            case DELETE:
            case ALTER_CONFIGS:
            case CREATE_TOKENS:
                return true;
            case ALTER:
                return !request.equals("WriteTxnMarkers"); // brokers send it for every transaction
            default:
                return request.equals("IncrementalAlterConfigs"); // a controller's log levels need ClusterAction
        }
    }

    /** Returns whether Kafka checks each topic of the request if this check on the cluster is denied. */
    static boolean precedesTopics(AuthorizableRequestContext context, Action action) {
        if (action.logIfDenied() || action.resourcePattern().resourceType() != ResourceType.CLUSTER) {
            return false;
        }
        String request = requestName(context.requestType());
        return action.operation() == AclOperation.CREATE && request.equals("CreateTopics")
            || action.operation() == AclOperation.DELETE && request.equals("DeleteTopics");
    }

    void creating(AuthorizableRequestContext context, List<AclBinding> acls, List<? extends CompletionStage<AclCreateResult>> results) {
        for (int i = 0; i < results.size(); i++) {
            AclBinding acl = acls.get(i);
            results.get(i).thenAccept(result -> {
                if (!result.exception().isPresent()) {
                    changed("acl-created", context, acl);
                }
            });
        }
    }

    void deleting(AuthorizableRequestContext context, List<? extends CompletionStage<AclDeleteResult>> results) {
        for (CompletionStage<AclDeleteResult> ofFilter : results) {
            ofFilter.thenAccept(result -> result.aclBindingDeleteResults().stream().filter(each -> !each.exception().isPresent())
                .forEach(each -> changed("acl-deleted", context, each.aclBinding())));
        }
    }

    private void changed(String event, AuthorizableRequestContext context, AclBinding acl) {
        writer.addChange(event(event, context, acl.entry().operation(), acl.pattern().resourceType(), acl.pattern().name())
            .with("aclPrincipal", acl.entry().principal())
            .with("patternType", acl.pattern().patternType().name().toLowerCase(Locale.ROOT))
            .with("permission", acl.entry().permissionType().name().toLowerCase(Locale.ROOT))
            .with("host", acl.entry().host()));
    }

    private AuditEvent event(String event, AuthorizableRequestContext context, AclOperation operation, ResourceType type, String name) {
        return new AuditEvent(event).with("principal", AuditLine.principal(context)).on(operation, type, name)
            .with("request", requestName(context.requestType())).with("clientId", context.clientId()).with("podIP", pods.of(context.principal()));
    }

    private static String requestName(int key) {
        return ApiKeys.hasId(key) ? ApiKeys.forId(key).name : Integer.toString(key);
    }
}
