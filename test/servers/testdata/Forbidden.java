import java.lang.reflect.Field;

/** Prints CLASS.FIELD=VALUE for the FORBIDDEN_* constants of the given classes, private ones included. */
public class Forbidden {
    public static void main(String[] classes) throws ReflectiveOperationException {
        for (String name : classes) {
            for (Field field : Class.forName(name).getDeclaredFields()) {
                if (field.getName().startsWith("FORBIDDEN_")) {
                    field.setAccessible(true);
                    System.out.println(name + "." + field.getName() + "=" + field.get(null));
                }
            }
        }
    }
}
