package dev.sluice.kafka;

import static org.apache.kafka.common.acl.AclOperation.ALL;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.apache.kafka.common.acl.AclPermissionType.ALLOW;
import static org.apache.kafka.common.acl.AclPermissionType.DENY;
import static org.apache.kafka.common.resource.PatternType.LITERAL;
import static org.apache.kafka.common.resource.PatternType.PREFIXED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.sluice.kafka.internal.partition.GrantIndex;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;

class GrantIndexTest {
    private static final String ALICE = "User:spiffe://cluster.local/ns/a/sa/alice";
    private static final KafkaPrincipal CLIENT = new KafkaPrincipal("User", "spiffe://cluster.local/ns/a/sa/alice");
    private static final AclBinding GRANT = allow(ALICE, "orders#3", ALL);

    static AclBinding allow(String principal, String name, AclOperation operation) {
        return acl(principal, "*", LITERAL, name, operation, ALLOW);
    }

    private static AclBinding acl(String principal, String host, PatternType type, String name, AclOperation operation, AclPermissionType permission) {
        return new AclBinding(new ResourcePattern(ResourceType.TOPIC, name, type), new AccessControlEntry(principal, host, operation, permission));
    }

    @Test
    void readAndWriteImplyDescribeAndNothingElse() {
        assertEquals(List.of(READ, DESCRIBE), allowed(allow(ALICE, "orders#3", READ)));
        assertEquals(List.of(WRITE, DESCRIBE), allowed(allow("User:*", "orders#3", WRITE)));
        assertEquals(List.of(READ, WRITE, DESCRIBE), allowed(GRANT));
    }

    @Test
    void anAclThatOnlyResemblesAGrantAllowsNothing() {
        for (String name : List.of("orders#03", "orders#30", "orders#+3", "orders#3 ", "orders#3\n", "orders#\u0663", "orders#3#3", "orders#4294967299", "orders#", "orders#*",
                "order#3", "orders2#3", "*#3", "#3", "orders")) {
            assertEquals(List.of(), allowed(allow(ALICE, name, ALL)), name);
        }
        for (AclBinding acl : List.of(acl(ALICE, "*", PREFIXED, "orders#3", ALL, ALLOW), acl(ALICE, "127.0.0.6", LITERAL, "orders#3", ALL, ALLOW),
                allow(ALICE, "orders#3", DESCRIBE), allow(ALICE + "2", "orders#3", ALL), allow(ALICE.replace("User:", "Group:"), "orders#3", ALL),
                allow("Sluice:owner/" + ALICE, "orders#3", ALL), new AclBinding(new ResourcePattern(ResourceType.GROUP, "orders#3", LITERAL), GRANT.entry()))) {
            assertEquals(List.of(), allowed(acl), acl.toString());
        }
    }

    @Test
    void aDenyOnTheTopicOrThePartitionWinsFromAnyHost() {
        for (AclBinding deny : List.of(acl(ALICE, "*", LITERAL, "orders", ALL, DENY), acl("User:*", "*", LITERAL, "*", ALL, DENY), acl(ALICE, "10.0.0.0/8", PREFIXED, "ord", ALL, DENY),
                acl(ALICE, "*", LITERAL, "orders#3", ALL, DENY), acl("User:*", "*", PREFIXED, "orders#", ALL, DENY))) {
            assertEquals(List.of(), allowed(GRANT, deny), deny.toString());
            assertEquals(List.of(), allowed(allow("User:*", "orders#3", ALL), deny), deny.toString());
        }
        assertEquals(List.of(WRITE, DESCRIBE), allowed(GRANT, acl(ALICE, "*", LITERAL, "orders", READ, DENY)));
        assertEquals(List.of(READ, WRITE), allowed(GRANT, acl(ALICE, "*", LITERAL, "orders", DESCRIBE, DENY)));
        assertEquals(List.of(READ, WRITE, DESCRIBE), allowed(GRANT, acl(ALICE, "*", LITERAL, "orders#2", ALL, DENY), acl(ALICE, "*", LITERAL, "ord", ALL, DENY),
            acl("User:bob", "*", LITERAL, "orders", ALL, DENY)));
    }

    @Test
    void followsRemovalsAndSnapshots() {
        GrantIndex index = new GrantIndex();
        Uuid first = Uuid.randomUuid();
        Uuid second = Uuid.randomUuid();
        index.add(first, GRANT);
        index.add(second, allow(ALICE, "orders#3", READ));
        index.remove(first);
        assertEquals(List.of(READ, DESCRIBE), allowed(index));
        index.replace(Map.of(first, allow(ALICE, "orders#3", WRITE)));
        index.remove(second);
        assertEquals(List.of(WRITE, DESCRIBE), allowed(index));
        index.remove(first);
        assertFalse(index.hasGrants(CLIENT) || index.reads(CLIENT));
    }

    private static List<AclOperation> allowed(AclBinding... acls) {
        GrantIndex index = new GrantIndex();
        for (AclBinding acl : acls) {
            index.add(Uuid.randomUuid(), acl);
        }
        return allowed(index);
    }

    /** Returns the operations that the client may do on partition 3 of orders, as a principal builder's subclass. */
    private static List<AclOperation> allowed(GrantIndex index) {
        KafkaPrincipal client = new KafkaPrincipal(CLIENT.getPrincipalType(), CLIENT.getName()) {};
        List<AclOperation> allowed = new ArrayList<>();
        for (AclOperation operation : AclOperation.values()) {
            if (index.hasGrants(client) && index.evaluate(client, grants -> grants.allowing(operation, "orders", 3)) != null) {
                allowed.add(operation);
            }
        }
        return allowed;
    }
}
