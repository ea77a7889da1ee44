package synod.playground.teavm;

import org.teavm.jso.JSBody;

/** Operations on strings that JavaScript does much faster than TeaVM's library. They run only in the script. */
public final class ScriptStrings {
    private ScriptStrings() {}

    /** Replaces {@link String#concat}, which would copy both strings character by character. */
    public static String concat(String first, String second) {
        return join(first, second);
    }

    @JSBody(
            params = {"first", "second"},
            script = "return first + second;")
    private static native String join(String first, String second);
}
