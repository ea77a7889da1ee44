package synod.cli.client;

/** Detects arguments and variables in which Java has replaced the bytes that the locale cannot decode. */
public final class LocaleText {
    private LocaleText() {}

    public static boolean isDamaged(String text) {
        return text.indexOf('\ufffd') >= 0;
    }

    /** @param subject begins the message */
    public static String refusal(String subject) {
        return subject + " is not text in the encoding of the locale, " + System.getProperty("native.encoding")
                + ". For UTF-8, set LC_ALL=C.UTF-8";
    }
}
