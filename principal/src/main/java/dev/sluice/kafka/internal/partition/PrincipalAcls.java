package dev.sluice.kafka.internal.partition;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

/** The partition grants and the topic denies of one principal. Only the two counts may be read without the index's lock. */
final class PrincipalAcls {
    /** No topic can have such a name. The number has one spelling, so that a deny on the name cannot be avoided. */
    private static final Pattern PARTITION = Pattern.compile("([a-zA-Z0-9._-]{1,249})#(0|[1-9][0-9]{0,9})");

    /** The grants, by topic and partition. */
    private final Map<String, Map<Integer, List<AclBinding>>> grants = new HashMap<>();
    private final List<AclBinding> denies = new ArrayList<>();
    private volatile int grantCount;
    private volatile int readCount;

    /** Returns whether an ACL is a partition grant or a deny on topics. */
    static boolean keeps(AclBinding acl) {
        if (acl.pattern().resourceType() != ResourceType.TOPIC) {
            return false;
        }
        if (acl.entry().permissionType() == AclPermissionType.DENY) {
            return true;
        }
        Matcher name = PARTITION.matcher(acl.pattern().name());
        return acl.entry().permissionType() == AclPermissionType.ALLOW && acl.pattern().patternType() == PatternType.LITERAL
            && acl.entry().host().equals("*") && (covers(acl, AclOperation.READ) || covers(acl, AclOperation.WRITE))
            && name.matches() && Long.parseLong(name.group(2)) <= Integer.MAX_VALUE;
    }

    private static boolean covers(AclBinding acl, AclOperation operation) {
        return acl.entry().operation() == operation || acl.entry().operation() == AclOperation.ALL;
    }

    /** Adds or removes an ACL that {@link #keeps} accepts. */
    void change(AclBinding acl, boolean add) {
        if (acl.entry().permissionType() == AclPermissionType.DENY) {
            change(denies, acl, add);
            return;
        }
        String[] name = acl.pattern().name().split("#");
        Integer number = Integer.valueOf(name[1]);
        Map<Integer, List<AclBinding>> partitions = grants.computeIfAbsent(name[0], topic -> new HashMap<>());
        change(partitions.computeIfAbsent(number, partition -> new ArrayList<>(1)), acl, add);
        partitions.remove(number, Collections.emptyList());
        grants.remove(name[0], Collections.emptyMap());
        int step = add ? 1 : -1;
        grantCount += step;
        readCount += covers(acl, AclOperation.READ) ? step : 0;
    }

    private static void change(List<AclBinding> acls, AclBinding acl, boolean add) {
        if (add) {
            acls.add(acl);
        } else {
            acls.remove(acl);
        }
    }

    boolean hasGrants() {
        return grantCount > 0;
    }

    boolean reads() {
        return readCount > 0;
    }

    boolean isEmpty() {
        return grants.isEmpty() && denies.isEmpty();
    }

    /** Returns the partitions of a topic that have a grant. */
    Set<Integer> partitions(String topic) {
        return grants.getOrDefault(topic, Collections.emptyMap()).keySet();
    }

    boolean grants(AclOperation operation, String topic, int partition) {
        for (AclBinding grant : grants.getOrDefault(topic, Collections.emptyMap()).getOrDefault(partition, Collections.emptyList())) {
            if (covers(grant, operation)) {
                return true;
            }
        }
        return false;
    }

    /** A deny applies whatever its host, so that it never applies less than Kafka's own matching of addresses would. */
    boolean denies(AclOperation operation, String name) {
        for (AclBinding deny : denies) {
            String denied = deny.pattern().name();
            boolean matches = deny.pattern().patternType() == PatternType.PREFIXED ? name.startsWith(denied) : denied.equals("*") || denied.equals(name);
            if (matches && covers(deny, operation)) {
                return true;
            }
        }
        return false;
    }
}
