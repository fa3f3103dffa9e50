package dev.sluice.kafka;

import static org.apache.kafka.server.authorizer.AuthorizationResult.ALLOWED;
import static org.apache.kafka.server.authorizer.AuthorizationResult.DENIED;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FirstUseLogTest {
    private static final String LINE = "based on rule FirstUse";
    private static final String GAP = "The log of first uses is incomplete";

    private final CapturedLog log = new CapturedLog();
    private final AnswerCounts counts = new AnswerCounts();

    @AfterEach
    void restoreLog() {
        log.close();
    }

    @Test
    void isOffByDefault() {
        counts.configure(Map.of());
        read("learner", ApiKeys.JOIN_GROUP, "g", ALLOWED);
        assertEquals(0, log.linesWith(LINE));
    }

    @Test
    void logsEachPermissionAndResultOnce() {
        counts.configure(Map.of(ClientsConfig.LEARN, "true", "super.users", "User:other; User:root"));
        IntStream.range(0, 1000).parallel().forEach(i -> read("learner", ApiKeys.JOIN_GROUP, "g", ALLOWED));
        read("learner", ApiKeys.HEARTBEAT, "g", ALLOWED);
        read("learner", ApiKeys.HEARTBEAT, "g", DENIED);
        read("root", ApiKeys.HEARTBEAT, "g", ALLOWED);
        assertEquals(1, log.linesWith("Principal = User:learner is Allowed operation = READ from host = 127.0.0.1 on resource = GROUP:LITERAL:g"
            + " for request = JoinGroup with resourceRefCount = 1 " + LINE));
        assertEquals(1, log.linesWith("User:learner is Denied"));
        assertEquals(2, log.linesWith(LINE));
    }

    @Test
    void checksThatGrantNothingDoNotHideAUse() {
        counts.configure(Map.of(ClientsConfig.LEARN, "true"));
        onTopic(ApiKeys.METADATA, AclOperation.DESCRIBE, true, false); // a listing
        onTopic(ApiKeys.METADATA, AclOperation.DELETE, false, false); // authorized operations
        assertEquals(0, log.linesWith(LINE));
        onTopic(ApiKeys.CREATE_TOPICS, AclOperation.DESCRIBE_CONFIGS, true, false);
        onTopic(ApiKeys.DESCRIBE_CONFIGS, AclOperation.DESCRIBE_CONFIGS, true, true);
        onTopic(ApiKeys.METADATA, AclOperation.DESCRIBE, true, true);
        assertEquals(3, log.linesWith(LINE));
    }

    @Test
    void warnsOnceWhenAnEntryDoesNotFit() {
        counts.configure(Map.of(ClientsConfig.LEARN, "true", ClientsConfig.LEARN_LIMIT, "2"));
        for (String group : List.of("a", "b", "a")) {
            read("learner", ApiKeys.JOIN_GROUP, group, ALLOWED);
        }
        assertEquals(0, log.linesWith(GAP));
        for (String group : List.of("c", "d")) {
            read("learner", ApiKeys.JOIN_GROUP, group, ALLOWED);
        }
        assertEquals(2, log.linesWith(LINE));
        assertEquals(1, log.linesWith(GAP));
    }

    @Test
    void omitsNamesThatWouldBreakTheLine() {
        counts.configure(Map.of(ClientsConfig.LEARN, "true"));
        read("learner", ApiKeys.JOIN_GROUP, "two\nlines", ALLOWED);
        read("learner", ApiKeys.JOIN_GROUP, "g".repeat(FirstUseLog.LONGEST_TEXT + 1), ALLOWED);
        assertEquals(0, log.linesWith(LINE));
        assertEquals(1, log.linesWith(GAP));
    }

    private void read(String user, ApiKeys request, String group, AuthorizationResult answer) {
        Action action = new Action(AclOperation.READ, new ResourcePattern(ResourceType.GROUP, group, PatternType.LITERAL), 1, true, true);
        counts.answered(new AnswerCountsTest.Context(user, request.id), List.of(action), List.of(answer));
    }

    private void onTopic(ApiKeys request, AclOperation operation, boolean logIfAllowed, boolean logIfDenied) {
        Action action = new Action(operation, new ResourcePattern(ResourceType.TOPIC, "t", PatternType.LITERAL), 1, logIfAllowed, logIfDenied);
        counts.answered(new AnswerCountsTest.Context("learner", request.id), List.of(action), List.of(ALLOWED));
    }
}
