package synod.feature.doctor;

/**
 * One step of a correction. Words in capital letters stand for values that only the operator knows.
 *
 * @param text a line of {@code zoo.cfg}, a key, or a shell command
 */
public record Fix(Action action, String text) {
    /** Use of the text. */
    public enum Action {
        /** Put this line into {@code zoo.cfg}, in place of a line with the same key. */
        SET,
        /** Remove the line with this key from {@code zoo.cfg}. */
        REMOVE,
        /** Run this command. */
        RUN
    }

    static Fix set(String key, Object value) {
        return new Fix(Action.SET, key + "=" + value);
    }

    static Fix remove(String key) {
        return new Fix(Action.REMOVE, key);
    }

    public static Fix run(String command) {
        return new Fix(Action.RUN, command);
    }
}
