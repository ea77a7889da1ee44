package synod.playground.teavm;

import org.teavm.jso.JSBody;

/** Operations on strings that JavaScript does much faster than TeaVM's library, or without its large tables. They run only in the script. */
public final class ScriptStrings {
    private ScriptStrings() {}

    /** Replaces {@link String#concat}, which would copy both strings character by character. */
    public static String concat(String first, String second) {
        return join(first, second);
    }

    /** Replaces {@link StringBuilder#append(double)}. Very large and very small numbers have the notation of JavaScript. */
    public static StringBuilder append(StringBuilder text, double number) {
        return text.append(decimal(number));
    }

    /** Replaces {@link StringBuilder#append(float)}, with the digits of a double. */
    public static StringBuilder append(StringBuilder text, float number) {
        return text.append(decimal(number));
    }

    @JSBody(params = "number", script = "return Number.isInteger(number) ? number.toFixed(1) : String(number);")
    private static native String decimal(double number);

    @JSBody(
            params = {"first", "second"},
            script = "return first + second;")
    private static native String join(String first, String second);
}
