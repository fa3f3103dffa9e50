package dev.sluice.kafka.internal.partition;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** The partition grants among a cluster's ACLs, by principal. Clients without a grant never take its lock. */
public final class GrantIndex {
    private static final KafkaPrincipal WILDCARD = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "*");
    private static final PrincipalAcls NONE = new PrincipalAcls();

    private final ReadWriteLock lock = new ReentrantReadWriteLock();
    private final Map<Uuid, AclBinding> kept = new HashMap<>();
    private volatile Map<KafkaPrincipal, PrincipalAcls> byPrincipal = new ConcurrentHashMap<>();

    /** Adds an ACL, unless it is irrelevant to partition grants. */
    public void add(Uuid id, AclBinding acl) {
        write(() -> add(byPrincipal, id, acl));
    }

    private void add(Map<KafkaPrincipal, PrincipalAcls> into, Uuid id, AclBinding acl) {
        if (PrincipalAcls.keeps(acl) && kept.putIfAbsent(id, acl) == null) {
            into.computeIfAbsent(owner(acl), owner -> new PrincipalAcls()).change(acl, true);
        }
    }

    /** Removes an ACL. */
    public void remove(Uuid id) {
        write(() -> {
            AclBinding acl = kept.remove(id);
            if (acl != null) {
                byPrincipal.computeIfPresent(owner(acl), (owner, own) -> {
                    own.change(acl, false);
                    return own.isEmpty() ? null : own;
                });
            }
        });
    }

    /** Replaces all ACLs at once. */
    public void replace(Map<Uuid, AclBinding> acls) {
        write(() -> {
            kept.clear();
            Map<KafkaPrincipal, PrincipalAcls> next = new ConcurrentHashMap<>();
            acls.forEach((id, acl) -> add(next, id, acl));
            byPrincipal = next;
        });
    }

    private static KafkaPrincipal owner(AclBinding acl) {
        String[] parts = acl.entry().principal().split(":", 2);
        return new KafkaPrincipal(parts[0], parts.length == 2 ? parts[1] : "");
    }

    /** Returns whether a client has a grant, even one that a deny cancels. */
    public boolean hasGrants(KafkaPrincipal client) {
        return of(client).hasGrants() || of(WILDCARD).hasGrants();
    }

    /** Returns whether a client has a Read grant, even one that a deny cancels. */
    public boolean reads(KafkaPrincipal client) {
        return of(client).reads() || of(WILDCARD).reads();
    }

    /** Evaluates a client's grants while they cannot change, so that none is combined with the denies of another moment. */
    public <T> T evaluate(KafkaPrincipal client, Function<Grants, T> question) {
        return holding(lock.readLock(), () -> question.apply(new Grants(of(client), of(WILDCARD))));
    }

    private PrincipalAcls of(KafkaPrincipal client) {
        // A subclass does not equal the principal that ACLs name.
        return byPrincipal.getOrDefault(client.getClass() == KafkaPrincipal.class ? client : new KafkaPrincipal(client.getPrincipalType(), client.getName()), NONE);
    }

    private void write(Runnable change) {
        holding(lock.writeLock(), () -> {
            change.run();
            return null;
        });
    }

    private static <T> T holding(Lock lock, Supplier<T> work) {
        lock.lock();
        try {
            return work.get();
        } finally {
            lock.unlock();
        }
    }
}
