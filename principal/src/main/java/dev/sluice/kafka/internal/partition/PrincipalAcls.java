package dev.sluice.kafka.internal.partition;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

/** The partition grants and the topic denies of one principal. It is immutable. */
final class PrincipalAcls {
    static final PrincipalAcls EMPTY = new PrincipalAcls(Collections.emptyMap());

    /** No topic can have such a name. The number has one spelling, so that a deny on the name cannot be avoided. */
    private static final Pattern PARTITION = Pattern.compile("([a-zA-Z0-9._-]{1,249})#(0|[1-9][0-9]{0,9})");

    private final Map<Uuid, AclBinding> acls;
    private final Map<String, Set<Integer>> read = new HashMap<>();
    private final Map<String, Set<Integer>> write = new HashMap<>();
    private final List<AclBinding> denies = new ArrayList<>();

    /** @param acls those that {@link #keeps} accepts */
    PrincipalAcls(Map<Uuid, AclBinding> acls) {
        this.acls = acls;
        for (AclBinding acl : acls.values()) {
            if (acl.entry().permissionType() == AclPermissionType.DENY) {
                denies.add(acl);
                continue;
            }
            String name = acl.pattern().name();
            int mark = name.indexOf('#');
            for (AclOperation operation : new AclOperation[] {AclOperation.READ, AclOperation.WRITE}) {
                if (covers(acl, operation)) {
                    of(operation).computeIfAbsent(name.substring(0, mark), topic -> new HashSet<>()).add(Integer.valueOf(name.substring(mark + 1)));
                }
            }
        }
    }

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

    /** Returns a copy with an ACL, or without it if it is null. */
    PrincipalAcls with(Uuid id, AclBinding acl) {
        Map<Uuid, AclBinding> next = new HashMap<>(acls);
        if (acl == null) {
            next.remove(id);
        } else {
            next.put(id, acl);
        }
        return next.isEmpty() ? EMPTY : new PrincipalAcls(next);
    }

    /** Returns the partitions, by topic, that are granted for Read or for Write. */
    Map<String, Set<Integer>> of(AclOperation operation) {
        return operation == AclOperation.READ ? read : write;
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
