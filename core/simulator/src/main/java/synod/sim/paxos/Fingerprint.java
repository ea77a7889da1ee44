package synod.sim.paxos;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.paxos.PaxosRoles;

/**
 * Text with the complete state of a process. Two processes with the same text behave the same from now on. The text is read
 * from the fields by reflection, so the cores need no code for tests, and a new field is included automatically.
 */
final class Fingerprint {
    private Fingerprint() {}

    static String of(Object process) {
        StringBuilder text = new StringBuilder();
        append(process, text);
        return text.toString();
    }

    private static void append(@Nullable Object value, StringBuilder text) {
        if (value == null || value instanceof Record || value instanceof Enum<?> || value instanceof Bytes) {
            text.append(value).append(' ');
        } else if (value instanceof Number || value instanceof Boolean) {
            text.append(value).append(' ');
        } else if (value instanceof Map<?, ?> map) {
            map.forEach(
                    (key, mapped) -> text.append(key).append('=').append(mapped).append(' '));
        } else if (value instanceof Iterable<?> items) {
            items.forEach(item -> append(item, text));
        } else if (value.getClass().getPackageName().equals(PaxosRoles.class.getPackageName())) {
            appendFields(value, text);
        } else {
            throw new IllegalStateException("add a case for fields of the type " + value.getClass());
        }
    }

    private static void appendFields(Object object, StringBuilder text) {
        for (Field field : object.getClass().getDeclaredFields()) {
            boolean isState = !Modifier.isStatic(field.getModifiers())
                    && !field.isSynthetic()
                    && field.getType() != PaxosRoles.class
                    && !field.getName().equals("dispatch");
            if (isState) {
                field.setAccessible(true);
                try {
                    Object value = field.get(object);
                    // The search decides when a deadline passes. So the state only contains whether there is a
                    // deadline.
                    boolean isTimer = field.getName().equals("deadline");
                    append(
                            isTimer
                                    ? Boolean.valueOf(
                                            !Long.valueOf(Long.MAX_VALUE).equals(value))
                                    : value,
                            text);
                } catch (IllegalAccessException impossible) {
                    throw new IllegalStateException(impossible);
                }
            }
        }
        text.append(';');
    }
}
