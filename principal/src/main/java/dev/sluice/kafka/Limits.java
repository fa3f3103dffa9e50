package dev.sluice.kafka;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.server.quota.ClientQuotaType;

/**
 * The parsed limits file. {@code payments.producer_byte_rate = 10485760} is shared by all service
 * accounts in a namespace, and {@code payments/checkout.producer_byte_rate = 1048576} applies to
 * one account.
 */
final class Limits {
    static final Limits NONE = new Limits();

    private static final Pattern LINE = Pattern.compile("(" + SpiffeId.NAMESPACE + "(?:/" + SpiffeId.SERVICE_ACCOUNT + ")?)\\.(\\w+)\\s*=\\s*(\\S+)");
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,15}(\\.[0-9]{1,6})?");
    /** Kafka's quota names. */
    private static final Map<String, ClientQuotaType> NAMES = names();

    private final Map<ClientQuotaType, Map<String, Double>> limits = new EnumMap<>(ClientQuotaType.class);
    private final List<String> mistakes = new ArrayList<>();

    private Limits() {
        for (ClientQuotaType type : ClientQuotaType.values()) {
            limits.put(type, new HashMap<>());
        }
    }

    private static Map<String, ClientQuotaType> names() {
        Map<String, ClientQuotaType> names = new LinkedHashMap<>();
        names.put("producer_byte_rate", ClientQuotaType.PRODUCE);
        names.put("consumer_byte_rate", ClientQuotaType.FETCH);
        names.put("request_percentage", ClientQuotaType.REQUEST);
        names.put("controller_mutation_rate", ClientQuotaType.CONTROLLER_MUTATION);
        return names;
    }

    /** Parses the valid lines. {@link #mistakes} describes the invalid ones. */
    static Limits parse(String text) {
        Limits read = new Limits();
        String[] lines = text.split("\r?\n", -1);
        for (int i = 0; i < lines.length; i++) {
            String line = lines[i].trim();
            if (!line.isEmpty() && !line.startsWith("#")) {
                read.add(i + 1, line);
            }
        }
        return read;
    }

    private void add(int number, String line) {
        Matcher parts = LINE.matcher(line);
        if (!parts.matches()) {
            mistake(number, Quoted.of(line) + " is not a valid limit: use NAMESPACE.LIMIT = NUMBER or NAMESPACE/ACCOUNT.LIMIT = NUMBER");
            return;
        }
        String client = parts.group(1);
        ClientQuotaType type = NAMES.get(parts.group(2));
        if (type == null) {
            mistake(number, "unknown limit " + parts.group(2) + "; use one of " + String.join(", ", NAMES.keySet()));
        } else if (!NUMBER.matcher(parts.group(3)).matches() || Double.parseDouble(parts.group(3)) == 0) {
            mistake(number, Quoted.of(parts.group(3)) + " is not a positive number such as 1048576 or 12.5");
        } else if (limits.get(type).putIfAbsent(client, Double.valueOf(parts.group(3))) != null) {
            mistake(number, client + " already has a " + parts.group(2));
        }
    }

    private void mistake(int line, String text) {
        mistakes.add(String.format(Locale.ROOT, "line %d: %s", line, text));
    }

    List<String> mistakes() {
        return Collections.unmodifiableList(mistakes);
    }

    /** Returns the clients whose consumer_byte_rate is below a rate, sorted. */
    List<String> consumersBelow(long rate) {
        return limits.get(ClientQuotaType.FETCH).entrySet().stream()
            .filter(limit -> limit.getValue() < rate).map(Map.Entry::getKey).sorted().collect(Collectors.toList());
    }

    /**
     * Returns the limit for a namespace or account, such as payments or payments/checkout, or null.
     */
    Double of(ClientQuotaType type, String client) {
        return limits.get(type).get(client);
    }
}
