package synod.server.files;

/** Quotes values for the shell commands that messages advise. */
public final class ShellWord {
    private ShellWord() {}

    /** Returns the text of a value as one word. */
    public static String of(Object value) {
        String text = value.toString();
        return text.matches("[\\w@%+=:,./-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
