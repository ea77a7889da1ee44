package synod.cli.output;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import synod.client.Event;
import synod.tree.Stat;

/** Formats sizes, times and bytes for people. */
public final class HumanText {
    /** Ends each message about a quota, because servers answer with the same code at their memory limit. */
    public static final String OR_FULL_DATA = ". Or the memory limit is reached; synod doctor shows that";

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSS xxx", Locale.ROOT);
    private static final int DUMP_WIDTH = 16;
    private static final int MAX_DUMP_BYTES = 4096;

    private HumanText() {}

    /** Decodes UTF-8. Returns null for other bytes. */
    static @Nullable String text(byte[] data) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(data))
                    .toString();
        } catch (CharacterCodingException e) {
            return null;
        }
    }

    /** Returns data for a terminal: text without control characters unchanged, and other data as a hex dump. */
    public static String forTerminal(byte[] data) {
        String text = text(data);
        return text != null && isHarmless(text) ? text : dump(data);
    }

    /** Returns text on one line for a terminal, with the codes of control characters instead of the characters. */
    public static String inline(String text) {
        if (isHarmless(text) && text.indexOf('\n') < 0 && text.indexOf('\t') < 0) {
            return text;
        }
        StringBuilder safe = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (Character.isISOControl(c)) {
                safe.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
            } else {
                safe.append(c);
            }
        }
        return safe.toString();
    }

    /**
     * Returns text with the codes of all characters that control a terminal, change the direction of text, or are invisible. Line
     * breaks and tabs stay. The codes are those of JSON, so an escaped line of JSON has the same value.
     */
    public static String escaped(String text) {
        StringBuilder safe = new StringBuilder(text.length());
        text.codePoints().forEach(point -> {
            if (!isHidden(point)) {
                safe.appendCodePoint(point);
                return;
            }
            for (char unit : Character.toChars(point)) {
                safe.append(String.format(Locale.ROOT, "\\u%04x", (int) unit));
            }
        });
        return safe.toString();
    }

    private static boolean isHidden(int point) {
        return switch (Character.getType(point)) {
            case Character.CONTROL -> point != '\n' && point != '\t';
            // Persian, Indian scripts and emoji need the two joiners.
            case Character.FORMAT -> point != 0x200c && point != 0x200d;
            case Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR -> true;
            default -> false;
        };
    }

    private static boolean isHarmless(String text) {
        return text.chars().allMatch(c -> c == '\n' || c == '\t' || !Character.isISOControl(c));
    }

    static String dump(byte[] data) {
        StringBuilder out = new StringBuilder();
        int length = Math.min(data.length, MAX_DUMP_BYTES);
        for (int at = 0; at < length; at += DUMP_WIDTH) {
            out.append(String.format(Locale.ROOT, "%08x ", at));
            StringBuilder letters = new StringBuilder();
            for (int i = at; i < at + DUMP_WIDTH; i++) {
                if (i < length) {
                    out.append(String.format(Locale.ROOT, " %02x", data[i]));
                    letters.append(data[i] >= ' ' && data[i] < 0x7f ? (char) data[i] : '.');
                } else {
                    out.append("   ");
                }
            }
            out.append("  |").append(letters).append("|\n");
        }
        if (length < data.length) {
            out.append("... and ").append(count(data.length - length)).append(" more bytes\n");
        }
        return out.toString();
    }

    /** Formats a number with thousands separators. */
    public static String count(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }

    /** Formats a number and its noun, singular or plural. */
    public static String count(long number, String one, String many) {
        return count(number) + " " + (number == 1 ? one : many);
    }

    /** Formats a length in bytes. */
    public static String size(long bytes) {
        if (bytes < 1024) {
            return count(bytes, "byte", "bytes");
        }
        return bytes < 1 << 20
                ? String.format(Locale.ROOT, "%.1f KiB", bytes / 1024.0)
                : String.format(Locale.ROOT, "%.1f MiB", bytes / (1024.0 * 1024));
    }

    /** Formats milliseconds since 1970. */
    public static String time(long millis, ZoneId zone) {
        return TIME.format(Instant.ofEpochMilli(millis).atZone(zone));
    }

    /** Formats a duration in the largest exact unit. */
    public static String duration(long millis) {
        if (millis < 1000) {
            return millis + " ms";
        }
        if (millis % 1000 != 0) {
            return String.format(Locale.ROOT, "%.3f s", millis / 1000.0);
        }
        long seconds = millis / 1000;
        if (seconds < 120) {
            return seconds + " s";
        }
        return seconds % 3600 == 0 ? seconds / 3600 + " h" : seconds / 60 + " min" + rest(seconds % 60);
    }

    private static String rest(long seconds) {
        return seconds == 0 ? "" : " " + seconds + " s";
    }

    /** Describes the type of a znode. The protocol does not show containers and times to live. */
    public static String type(Stat stat) {
        return stat.ephemeralOwner() != 0
                ? "ephemeral, of session " + JsonText.hex(stat.ephemeralOwner())
                : "not ephemeral";
    }

    /** Formats a Stat, one name and value per line. */
    public static String stat(Stat stat, ZoneId zone) {
        StringBuilder out = new StringBuilder();
        line(out, "type", type(stat));
        line(out, "created", time(stat.ctime(), zone) + "  czxid " + JsonText.hex(stat.czxid()));
        line(out, "modified", time(stat.mtime(), zone) + "  mzxid " + JsonText.hex(stat.mzxid()));
        line(out, "data", size(stat.dataLength()) + ", version " + stat.version());
        line(
                out,
                "children",
                count(stat.numChildren()) + ", cversion " + stat.cversion() + ", pzxid " + JsonText.hex(stat.pzxid()));
        line(out, "ACL", "version " + stat.aversion());
        return out.toString();
    }

    private static void line(StringBuilder out, String name, String value) {
        out.append(String.format(Locale.ROOT, "%-12s %s%n", name, value).replace("\r\n", "\n"));
    }

    public static String event(Event event) {
        String what = event.kind().apiName() + " " + inline(event.path());
        return event.zxid() < 0 ? what + " (while disconnected)" : what + " at " + JsonText.hex(event.zxid());
    }
}
