package dev.sluice.kafka.internal.partition;

import dev.sluice.kafka.internal.Reflection;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Lists the partitions in the requests of one API. */
final class RequestReader {
    final Api api;
    private final List<TopicList> lists = new ArrayList<>();
    /** Null except for Fetch. */
    private final Method sessionEpoch;

    /** @throws IllegalStateException if this Kafka's requests are not as expected */
    RequestReader(Api api) throws ReflectiveOperationException {
        this.api = api;
        Class<?> type = Reflection.load("org.apache.kafka.common.message." + api.title + "RequestData");
        short newest = type.getField("HIGHEST_SUPPORTED_VERSION").getShort(null);
        if (newest > api.newest) {
            throw new IllegalStateException("Kafka has version " + newest + " of " + api.title + ", and the plugin knows versions up to " + api.newest);
        }
        sessionEpoch = api == Api.FETCH ? type.getMethod("sessionEpoch") : null;
        for (String list : api.lists) {
            String[] getters = list.split(" ");
            lists.add(new TopicList(type, getters[0], getters[1], getters[2], getters.length > 3 ? getters[3] : ""));
        }
        for (TopicList list : lists) {
            Object sample = type.getConstructor().newInstance();
            list.write(sample, "sample", 7);
            List<NamedPartition> read = read(sample);
            if (read.size() != 1 || !read.get(0).topic.equals("sample") || read.get(0).index != 7) {
                throw new IllegalStateException("the partitions of a " + api.title + " request cannot be read");
            }
        }
    }

    /** Returns all partitions that a request concerns, or none if it does not list them all. */
    List<NamedPartition> read(Object request) throws ReflectiveOperationException {
        int epoch = sessionEpoch == null ? FetchSessions.NONE : (Integer) sessionEpoch.invoke(request);
        if (epoch != FetchSessions.NONE && epoch != FetchSessions.OPEN) {
            return Collections.emptyList();
        }
        List<NamedPartition> partitions = new ArrayList<>();
        for (TopicList list : lists) {
            if (!list.read(request, partitions)) {
                return Collections.emptyList();
            }
        }
        return partitions;
    }
}
