package dev.sluice.kafka.internal.partition;

import dev.sluice.kafka.internal.Reflection;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.Uuid;

/** Reads one list of topics and their partitions from Kafka's generated request classes. */
final class TopicList {
    /** The getters of the nested lists, of which the last has the topics. */
    private final List<Method> path = new ArrayList<>();
    private final Method name;
    /** Null if no version of the request has topic IDs in this Kafka release. */
    private final Method topicId;
    private final Method partitions;
    /** Null if the partitions are plain numbers. */
    private final Method index;

    /**
     * @param lists getter names separated by dots, such as groups.topics
     * @param index empty if the partitions are plain numbers
     */
    TopicList(Class<?> request, String lists, String name, String partitions, String index) throws NoSuchMethodException {
        Class<?> topic = request;
        for (String list : lists.split("[.]")) {
            path.add(topic.getMethod(list));
            topic = Reflection.element(path.get(path.size() - 1).getGenericReturnType());
        }
        this.name = topic.getMethod(name);
        this.topicId = topicId(topic);
        this.partitions = topic.getMethod(partitions);
        this.index = index.isEmpty() ? null : Reflection.element(this.partitions.getGenericReturnType()).getMethod(index);
    }

    private static Method topicId(Class<?> topic) {
        try {
            return topic.getMethod("topicId");
        } catch (NoSuchMethodException e) {
            return null;
        }
    }

    /** Adds a request's partitions to a list. Returns false if a list is null, which means all topics. */
    boolean read(Object request, List<NamedPartition> into) throws ReflectiveOperationException {
        return read(request, 0, into);
    }

    private boolean read(Object owner, int depth, List<NamedPartition> into) throws ReflectiveOperationException {
        Collection<?> items = (Collection<?>) (depth < path.size() ? path.get(depth) : partitions).invoke(owner);
        if (items == null) {
            return false;
        }
        if (depth == path.size()) {
            String topic = (String) name.invoke(owner);
            Uuid id = topicId == null ? Uuid.ZERO_UUID : (Uuid) topicId.invoke(owner);
            for (Object partition : items) {
                into.add(new NamedPartition(topic, id, (Integer) (index == null ? partition : index.invoke(partition))));
            }
            return true;
        }
        for (Object item : items) {
            if (!read(item, depth + 1, into)) {
                return false;
            }
        }
        return true;
    }

    /** Adds a partition to an empty request, for the self-test. */
    void write(Object request, String topic, int partition) throws ReflectiveOperationException {
        Object owner = request;
        for (Method list : path) {
            Object item = Reflection.element(list.getGenericReturnType()).getConstructor().newInstance();
            add(owner, list, item);
            owner = item;
        }
        set(owner, name, topic);
        Object item = partition;
        if (index != null) {
            item = index.getDeclaringClass().getConstructor().newInstance();
            set(item, index, partition);
        }
        add(owner, partitions, item);
    }

    private static void add(Object owner, Method list, Object item) throws ReflectiveOperationException {
        Collection.class.getMethod("add", Object.class).invoke(list.invoke(owner), item);
    }

    private static void set(Object owner, Method getter, Object value) throws ReflectiveOperationException {
        String field = getter.getName();
        owner.getClass().getMethod("set" + Character.toUpperCase(field.charAt(0)) + field.substring(1), getter.getReturnType()).invoke(owner, value);
    }
}
