package synod.service.zookeeper.tree;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;

/**
 * The text of a quota's limits or of its usage: {@code count=1,bytes=-1=;byteHardLimit=10;countHardLimit=2}. The
 * additional equals sign before the hard limits keeps old readers compatible.
 *
 * @param count the number of znodes; -1 means no limit, here and below
 * @param bytes the number of bytes of data
 * @param hardCount if quotas are enforced, creates above this number of znodes are refused
 * @param hardBytes if quotas are enforced, creates and writes above this number of bytes are refused
 */
public record Quota(long count, long bytes, long hardCount, long hardBytes) {
    private static final int NONE = -1;

    /** Reads the text. A value that is missing or not a number means no limit. */
    public static Quota parse(@Nullable Bytes text) {
        long count = NONE;
        long bytes = NONE;
        long hardCount = NONE;
        long hardBytes = NONE;
        String whole =
                text == null ? "" : new String(text.array(), text.offset(), text.length(), StandardCharsets.UTF_8);
        int start = 0;
        for (int end = 0; end <= whole.length(); end++) {
            if (end < whole.length() && whole.charAt(end) != ',' && whole.charAt(end) != ';') {
                continue;
            }
            String part = whole.substring(start, end);
            start = end + 1;
            int equals = part.indexOf('=');
            if (equals < 0) {
                continue;
            }
            int second = part.indexOf('=', equals + 1);
            long value = number(part.substring(equals + 1, second < 0 ? part.length() : second));
            switch (part.substring(0, equals)) {
                case "count" -> count = value;
                case "bytes" -> bytes = value;
                case "countHardLimit" -> hardCount = value;
                case "byteHardLimit" -> hardBytes = value;
                default -> {
                    // Later versions may have more fields.
                }
            }
        }
        return new Quota(count, bytes, hardCount, hardBytes);
    }

    private static long number(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            return NONE;
        }
    }

    Quota plus(int moreCount, long moreBytes) {
        return with(count + moreCount, bytes + moreBytes);
    }

    Quota with(long newCount, long newBytes) {
        return new Quota(newCount, newBytes, hardCount, hardBytes);
    }

    /** Returns the text. */
    public Bytes text() {
        StringBuilder text = new StringBuilder(64);
        text.append("count=").append(count).append(",bytes=").append(bytes);
        if (hardBytes > NONE || hardCount > NONE) {
            text.append('=');
        }
        if (hardBytes > NONE) {
            text.append(";byteHardLimit=").append(hardBytes);
        }
        if (hardCount > NONE) {
            text.append(";countHardLimit=").append(hardCount);
        }
        return Bytes.wrap(text.toString().getBytes(StandardCharsets.US_ASCII));
    }
}
