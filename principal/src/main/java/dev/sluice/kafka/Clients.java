package dev.sluice.kafka;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Maps principals to clients. Kafka looks one up several times per request, so results are cached.
 */
final class Clients {
    /** Bounds the cache in case clients can authenticate under unlimited new names. */
    private static final int KEPT = 10_000;

    private final Pattern ofAccounts;
    private final Map<String, Client> known = new ConcurrentHashMap<>();

    private Clients(Pattern ofAccounts) {
        this.ofAccounts = ofAccounts;
    }

    /** Reads the principal name template from the broker config. */
    static Clients read(Map<String, ?> properties) {
        Object template = properties.get(IdentityConfig.PRINCIPAL_NAME);
        return new Clients(PrincipalName.parse(template == null ? "{id}" : template.toString(), 1).ofAccounts());
    }

    Client of(KafkaPrincipal principal) {
        Client client = known.get(principal.getName());
        return client == null ? find(principal.getName()) : client;
    }

    private Client find(String name) {
        Matcher account = ofAccounts.matcher(name);
        String user = MetricNames.escape(name);
        Client client = account.matches()
            ? new Client(account.group(PrincipalName.NAMESPACE), account.group(PrincipalName.ACCOUNT), user)
            : new Client("", user, user);
        if (known.size() >= KEPT) {
            known.clear();
        }
        known.put(name, client);
        return client;
    }
}
