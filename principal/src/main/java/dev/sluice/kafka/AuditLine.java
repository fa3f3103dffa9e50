package dev.sluice.kafka;

import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;

/** Formats a decision like Kafka's authorizer log, which sluice acl learn reads. */
final class AuditLine {
    private AuditLine() {}

    /** The subclasses of KafkaPrincipal print more than the name that ACLs match. */
    static String principal(AuthorizableRequestContext context) {
        return context.principal().getPrincipalType() + ":" + context.principal().getName();
    }

    static String of(AuthorizableRequestContext context, Action action, AuthorizationResult answer, String rule) {
        return "Principal = " + principal(context) + " is " + (answer == AuthorizationResult.ALLOWED ? "Allowed" : "Denied")
            + " operation = " + action.operation() + " from host = " + context.clientAddress().getHostAddress()
            + " on resource = " + action.resourcePattern().resourceType() + ":LITERAL:" + action.resourcePattern().name()
            + " for request = " + ApiKeys.forId(context.requestType()).name + " with resourceRefCount = 1 based on rule " + rule;
    }
}
