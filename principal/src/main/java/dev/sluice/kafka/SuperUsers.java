package dev.sluice.kafka;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Parses Kafka's property super.users. */
final class SuperUsers {
    private SuperUsers() {}

    /** Returns principals such as User:admin. */
    static Set<String> read(Map<String, ?> properties) {
        Set<String> superUsers = new HashSet<>();
        Object users = properties.get("super.users");
        if (users != null) {
            for (String user : users.toString().split(";", -1)) {
                superUsers.add(user.trim());
            }
        }
        return superUsers;
    }
}
