package synod.service.zookeeper.access;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;

/**
 * A limit for the requests of a client or of a subtree, as the data of a znode: {@code rate=500 burst=2000 bytes=1000000 sessions=10 watches=5000 weight=2
 * refusal=wait dryRun=true}. Every field is optional.
 *
 * @param rate the maximum number of requests per second in the whole ensemble; 0 for no limit
 * @param burst the number of requests that may come at once after a pause
 * @param bytes the maximum length of requests and answers per second in the whole ensemble; 0 for no limit
 * @param sessions the maximum number of sessions on one server; 0 for no limit
 * @param watches the maximum number of watches on one server; 0 for no limit
 * @param weight the share of this client when servers are busy; other clients have 1
 * @param refusal the treatment of requests above the limit
 * @param isDryRun true to count the requests above the limit, but not to delay or refuse them
 */
public record RateLimit(
        int rate, int burst, int bytes, int sessions, int watches, int weight, Refusal refusal, boolean isDryRun) {
    /** The treatment of a request above a limit. */
    public enum Refusal {
        /** The request waits, and the session stays open. Works with every client. */
        WAIT,
        /** The request gets the error ThrottledOp, or an older one if its client may not know that code. */
        CODE,
        /** The server closes the connection. The requests that waited are not executed. */
        CLOSE
    }

    private static final int MAX_BYTES = 1_000;
    private static final int MAX_RATE = 10_000_000;
    private static final int MAX_NUMBER = 999_999_999;
    private static final int MAX_WEIGHT = 100;

    /** Reads the text of a limit. Returns null if any part of it is unknown or out of range. */
    public static @Nullable RateLimit parse(@Nullable Bytes text) {
        return parse(text, FeatureLevel.SECOND);
    }

    /** Reads the text of a limit with the fields that a feature level knows. */
    public static @Nullable RateLimit parse(@Nullable Bytes text, int featureLevel) {
        if (text == null || text.length() > MAX_BYTES) {
            return null;
        }
        int rate = 0;
        int burst = 0;
        int bytes = 0;
        int sessions = 0;
        int watches = 0;
        int maxOfNew = featureLevel >= FeatureLevel.SECOND ? MAX_NUMBER : -1;
        int weight = 1;
        Refusal refusal = Refusal.WAIT;
        boolean isDryRun = false;
        String whole = new String(text.array(), text.offset(), text.length(), StandardCharsets.UTF_8).strip();
        for (String field : whole.split("\\s+", -1)) {
            int equals = field.indexOf('=');
            String value = field.substring(equals + 1);
            switch (equals < 0 ? "" : field.substring(0, equals)) {
                case "rate" -> rate = number(value, MAX_RATE);
                case "burst" -> burst = number(value, MAX_RATE);
                case "bytes" -> bytes = number(value, maxOfNew);
                case "sessions" -> sessions = number(value, maxOfNew);
                case "watches" -> watches = number(value, maxOfNew);
                case "weight" -> weight = number(value, MAX_WEIGHT);
                case "refusal" -> {
                    Refusal named = refusal(value);
                    if (named == null) {
                        return null;
                    }
                    refusal = named;
                }
                case "dryRun" -> {
                    isDryRun = value.equals("true");
                    if (!isDryRun && !value.equals("false")) {
                        return null;
                    }
                }
                default -> {
                    return null;
                }
            }
        }
        boolean isGood = rate >= 0 && burst >= 0 && bytes >= 0 && sessions >= 0 && watches >= 0 && weight >= 1;
        return isGood
                ? new RateLimit(
                        rate,
                        burst == 0 ? Math.max(1, rate) : burst,
                        bytes,
                        sessions,
                        watches,
                        weight,
                        refusal,
                        isDryRun)
                : null;
    }

    /** Returns the number, or -1 if the text is not a number from 0 to {@code max}. */
    private static int number(String text, int max) {
        if (!text.matches("[0-9]{1,9}")) {
            return -1;
        }
        int number = Integer.parseInt(text);
        return number > max ? -1 : number;
    }

    private static @Nullable Refusal refusal(String text) {
        return switch (text) {
            case "wait" -> Refusal.WAIT;
            case "code" -> Refusal.CODE;
            case "close" -> Refusal.CLOSE;
            default -> null;
        };
    }
}
