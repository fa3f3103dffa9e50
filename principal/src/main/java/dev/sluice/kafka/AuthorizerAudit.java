package dev.sluice.kafka;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;

/** One authorizer's use of the {@link AuditLog}. It does nothing while the log is off, and no failure reaches Kafka. */
final class AuthorizerAudit {
    private Set<String> superUsers;
    private volatile AuditLog log;

    void configure(Map<String, ?> properties) {
        superUsers = SuperUsers.read(properties);
        log = AuditLog.acquire(properties, KafkaVersion.running());
    }

    synchronized void close() {
        if (log != null) {
            log = null;
            AuditLog.release();
        }
    }

    /**
     * Records the decisions, and returns the answers for Kafka.
     *
     * <p>Kafka does not name the topics that a request creates or deletes if the client may do so on the
     * whole cluster. For a super user that shortcut is declined: Kafka then checks each topic, and allows it.
     */
    List<AuthorizationResult> answered(AuthorizableRequestContext context, List<Action> actions, List<AuthorizationResult> answers) {
        if (log == null) {
            return answers;
        }
        if (actions.size() == 1 && AuditLog.precedesTopics(context, actions.get(0)) && superUsers.contains(AuditLine.principal(context))) {
            return Collections.singletonList(AuthorizationResult.DENIED);
        }
        record(into -> {
            for (int i = 0; i < answers.size(); i++) {
                if (AnswerCounts.isAudited(actions.get(i), answers.get(i))) {
                    into.decided(context, actions.get(i), answers.get(i));
                }
            }
        });
        return answers;
    }

    void record(Consumer<AuditLog> recording) {
        AuditLog into = log;
        if (into == null) {
            return;
        }
        try {
            recording.accept(into);
        } catch (RuntimeException | LinkageError e) {
            into.drop();
        }
    }
}
