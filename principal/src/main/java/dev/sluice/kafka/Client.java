package dev.sluice.kafka;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A principal as it appears in metrics and limits: a namespace and service account, or a plain
 * name. Values are escaped as in Kafka's own quota metrics, so they are valid in an MBean name.
 */
final class Client {
    static final String NAMESPACE = "client-namespace";
    static final String ACCOUNT = "client-account";
    static final String USER = "user";
    static final String CLIENT_ID = "client-id";

    private final String namespace;
    private final String account;
    private final String user;
    private final Map<String, String> tags;
    private final Map<String, String> tagsOfNamespace;

    /**
     * @param namespace empty if the principal is not a service account
     * @param account the full principal name if it is not a service account
     * @param user the full principal name, which distinguishes equal accounts in two trust domains
     */
    Client(String namespace, String account, String user) {
        this.namespace = namespace;
        this.account = account(namespace, account);
        this.user = user;
        this.tags = tags(namespace, account, user, "");
        this.tagsOfNamespace = tags(namespace, "", "", "");
    }

    /** Returns a service account as the limits file writes it, such as payments/checkout. */
    static String account(String namespace, String account) {
        return namespace + "/" + account;
    }

    String account() {
        return account;
    }

    String namespace() {
        return namespace;
    }

    String user() {
        return user;
    }

    /** Returns the metric tags of this client's own quota. */
    Map<String, String> tags() {
        return tags;
    }

    /** Returns the metric tags of this client's quota for one client ID. */
    Map<String, String> tags(String clientId) {
        return tags(tags.get(NAMESPACE), tags.get(ACCOUNT), user, clientId);
    }

    /** Returns the metric tags of the quota shared by the client's namespace. */
    Map<String, String> tagsOfNamespace() {
        return tagsOfNamespace;
    }

    /** Returns the metric tags of the quota shared by all users of a client ID. */
    static Map<String, String> tagsOfClientId(String clientId) {
        return tags("", "", "", clientId);
    }

    /**
     * Always returns all four tags in this order, with "" for those that do not apply. Kafka
     * identifies a quota by the tag values joined with colons, and only the last value can contain
     * a colon.
     */
    private static Map<String, String> tags(String namespace, String account, String user, String clientId) {
        Map<String, String> tags = new LinkedHashMap<>();
        tags.put(NAMESPACE, namespace);
        tags.put(ACCOUNT, account);
        tags.put(USER, user);
        tags.put(CLIENT_ID, clientId);
        return Collections.unmodifiableMap(tags);
    }

    /** Formats the tags as MBean name properties, as Kafka does. */
    @Override
    public String toString() {
        StringBuilder properties = new StringBuilder();
        for (Map.Entry<String, String> tag : tags.entrySet()) {
            if (!tag.getValue().isEmpty()) {
                properties.append(properties.length() == 0 ? "" : ",").append(tag.getKey()).append('=').append(tag.getValue());
            }
        }
        return properties.toString();
    }
}
