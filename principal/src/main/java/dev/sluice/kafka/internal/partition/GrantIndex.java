package dev.sluice.kafka.internal.partition;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** The partition grants among a cluster's ACLs, by principal. Reading takes no lock. */
public final class GrantIndex {
    private static final KafkaPrincipal WILDCARD = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "*");

    private final Map<Uuid, KafkaPrincipal> owners = new HashMap<>();
    private volatile Map<KafkaPrincipal, PrincipalAcls> byPrincipal = new ConcurrentHashMap<>();

    /** Adds an ACL, unless it is irrelevant to partition grants. */
    public synchronized void add(Uuid id, AclBinding acl) {
        if (PrincipalAcls.keeps(acl)) {
            owners.put(id, owner(acl));
            change(owner(acl), id, acl);
        }
    }

    /** Removes an ACL. */
    public synchronized void remove(Uuid id) {
        KafkaPrincipal owner = owners.remove(id);
        if (owner != null) {
            change(owner, id, null);
        }
    }

    private void change(KafkaPrincipal owner, Uuid id, AclBinding acl) {
        PrincipalAcls next = byPrincipal.getOrDefault(owner, PrincipalAcls.EMPTY).with(id, acl);
        if (next == PrincipalAcls.EMPTY) {
            byPrincipal.remove(owner);
        } else {
            byPrincipal.put(owner, next);
        }
    }

    /** Replaces all ACLs at once. */
    public synchronized void replace(Map<Uuid, AclBinding> acls) {
        owners.clear();
        Map<KafkaPrincipal, Map<Uuid, AclBinding>> grouped = new HashMap<>();
        acls.forEach((id, acl) -> {
            if (PrincipalAcls.keeps(acl)) {
                owners.put(id, owner(acl));
                grouped.computeIfAbsent(owner(acl), owner -> new HashMap<>()).put(id, acl);
            }
        });
        Map<KafkaPrincipal, PrincipalAcls> next = new ConcurrentHashMap<>();
        grouped.forEach((owner, own) -> next.put(owner, new PrincipalAcls(own)));
        byPrincipal = next;
    }

    private static KafkaPrincipal owner(AclBinding acl) {
        String[] parts = acl.entry().principal().split(":", 2);
        return new KafkaPrincipal(parts[0], parts.length == 2 ? parts[1] : "");
    }

    /** Returns a client's grants, or null if it has none. */
    public Grants of(KafkaPrincipal principal) {
        Map<KafkaPrincipal, PrincipalAcls> now = byPrincipal;
        // A subclass does not equal the principal that ACLs name.
        KafkaPrincipal client = principal.getClass() == KafkaPrincipal.class ? principal : new KafkaPrincipal(principal.getPrincipalType(), principal.getName());
        PrincipalAcls shared;
        PrincipalAcls own;
        do { // a grant from one moment must not be combined with the denies of another
            shared = now.getOrDefault(WILDCARD, PrincipalAcls.EMPTY);
            own = now.getOrDefault(client, PrincipalAcls.EMPTY);
        } while (shared != now.getOrDefault(WILDCARD, PrincipalAcls.EMPTY));
        return grants(own) || grants(shared) ? new Grants(own, shared) : null;
    }

    private static boolean grants(PrincipalAcls acls) {
        return !acls.of(AclOperation.READ).isEmpty() || !acls.of(AclOperation.WRITE).isEmpty();
    }
}
