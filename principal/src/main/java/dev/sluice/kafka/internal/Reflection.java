package dev.sluice.kafka.internal;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;

/** Finds Kafka's internal classes and members, which move between releases. */
public final class Reflection {
    private Reflection() {}

    /** Loads the first class that exists. */
    public static Class<?> load(String... names) throws ClassNotFoundException {
        for (String name : names) {
            try {
                return Class.forName(name, false, Reflection.class.getClassLoader());
            } catch (ClassNotFoundException e) {
                // try the next name
            }
        }
        throw new ClassNotFoundException(String.join(" or ", names));
    }

    /** Returns a declared field, whose name Scala may have prefixed with that of its class. */
    public static Field field(Class<?> owner, String name) throws NoSuchFieldException {
        for (Field field : owner.getDeclaredFields()) {
            if (field.getName().equals(name) || field.getName().endsWith("$$" + name)) {
                field.setAccessible(true);
                return field;
            }
        }
        throw new NoSuchFieldException(owner.getName() + "." + name);
    }

    /** Returns a public method that is not overloaded, whatever its parameter types are. */
    public static Method method(Class<?> owner, String name) throws NoSuchMethodException {
        for (Method method : owner.getMethods()) {
            if (method.getName().equals(name)) {
                return method;
            }
        }
        throw new NoSuchMethodException(owner.getName() + "." + name);
    }

    /** Returns the last type argument of a type such as {@code List<T>}, or of its superclass. */
    public static Class<?> element(Type type) {
        Type[] arguments = ((ParameterizedType) (type instanceof Class ? ((Class<?>) type).getGenericSuperclass() : type)).getActualTypeArguments();
        return (Class<?>) arguments[arguments.length - 1];
    }
}
