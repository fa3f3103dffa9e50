package dev.sluice.kafka.internal.partition;

import dev.sluice.kafka.internal.Reflection;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * Reads the private state of the request handler thread that calls the authorizer: the parsed request,
 * and the broker's metadata cache. The Authorizer interface offers neither.
 */
final class RequestThread {
    private final ThreadLocal<?> request;
    private final Field context;
    private final Field bodyAndSize;
    private final Field body;
    private final Method data;

    private final ThreadLocal<?> channel;
    private final Field processors;
    private final Field versionManager;
    private final Field metadata;
    private final Method topicName;
    private final Method isEmpty;
    private final Method get;

    RequestThread() throws ReflectiveOperationException {
        Class<?> handler = Reflection.load("kafka.server.KafkaRequestHandler$");
        Object singleton = handler.getField("MODULE$").get(null);

        Field current = Reflection.field(handler, "threadCurrentRequest");
        request = (ThreadLocal<?>) current.get(singleton);
        Class<?> requestType = Reflection.element(current.getGenericType());
        context = Reflection.field(requestType, "context");
        bodyAndSize = Reflection.field(requestType, "bodyAndSize");
        body = Reflection.field(bodyAndSize.getType(), "request");
        data = body.getType().getMethod("data");

        Field ownChannel = Reflection.field(handler, "threadRequestChannel");
        channel = (ThreadLocal<?>) ownChannel.get(singleton);
        processors = Reflection.field(Reflection.element(ownChannel.getGenericType()), "processors");
        versionManager = Reflection.field(Reflection.element(processors.getGenericType()), "apiVersionManager");
        metadata = Reflection.field(Reflection.load("org.apache.kafka.server.DefaultApiVersionManager", "kafka.server.DefaultApiVersionManager"), "metadataCache");
        topicName = metadata.getType().getMethod("getTopicName", Uuid.class);
        // Scala's Option in Kafka 3.9 and 4.0, and Java's Optional later.
        isEmpty = topicName.getReturnType().getMethod("isEmpty");
        get = topicName.getReturnType().getMethod("get");
    }

    /** Returns the fields of the request that is being authorized, or null if this thread handles another. */
    Object requestOf(Object authorized) throws ReflectiveOperationException {
        Object current = request.get();
        return current == null || context.get(current) != authorized ? null : data.invoke(body.get(bodyAndSize.get(current)));
    }

    /** Returns the name of a topic as the broker knows it now, or null. An ID never changes its name. */
    String nameOf(Uuid id) throws ReflectiveOperationException {
        for (Object processor : ((Map<?, ?>) processors.get(channel.get())).values()) {
            Object manager = versionManager.get(processor);
            if (metadata.getDeclaringClass().isInstance(manager)) {
                Object name = topicName.invoke(metadata.get(manager), id);
                return (Boolean) isEmpty.invoke(name) ? null : (String) get.invoke(name);
            }
        }
        return null;
    }
}
