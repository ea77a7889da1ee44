package synod.kernel;

import java.util.Collection;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** JSON writer. It asks a {@link Supplier} for its value, so the event loop can leave that work to the writing thread. */
public final class Json {
    private static final String STEP = "  ";
    private static final int PIECE_CHARS = 16 << 10;

    /** The layouts. Programs read all of them, so none may change. */
    private enum Style {
        /** As ZooKeeper's HTTP commands answer. */
        INDENTED,
        /** One line of the HTTP port. */
        LINE,
        /** One line without blanks, and with the short escapes of JSON. */
        COMPACT
    }

    private final StringBuilder out = new StringBuilder();

    private final Style style;

    /** Receives the text in pieces; null to keep all of it. */
    private final @Nullable Consumer<CharSequence> pieces;

    private Json(Style style, @Nullable Consumer<CharSequence> pieces) {
        this.style = style;
        this.pieces = pieces;
    }

    /** Returns the JSON text of an object as one line, without a line break. */
    public static String line(Map<String, ?> object) {
        Json json = new Json(Style.LINE, null);
        json.value(object, "");
        return json.out.toString();
    }

    /** Returns the shortest JSON text of a value, for the output of commands and for files. */
    public static String compact(@Nullable Object value) {
        Json json = new Json(Style.COMPACT, null);
        json.value(value, "");
        return json.out.toString();
    }

    /**
     * Returns the JSON text of a text, a number, a boolean, null, or a collection or map of these. Any other value is
     * written as its {@code toString}.
     */
    public static String text(@Nullable Object value) {
        Json json = new Json(Style.INDENTED, null);
        json.value(value, "\n");
        return json.out.append('\n').toString();
    }

    /** Writes the JSON text of an object and a line break. A piece is valid only during the call that receives it. */
    public static void write(Map<String, ?> object, boolean isIndented, Consumer<CharSequence> pieces) {
        Json json = new Json(isIndented ? Style.INDENTED : Style.LINE, pieces);
        json.value(object, isIndented ? "\n" : "");
        pieces.accept(json.out.append('\n'));
    }

    private void passPiece() {
        // A piece must not end within a surrogate pair.
        if (pieces != null && out.length() >= PIECE_CHARS && !Character.isHighSurrogate(out.charAt(out.length() - 1))) {
            pieces.accept(out);
            out.setLength(0);
        }
    }

    private void value(@Nullable Object value, String margin) {
        passPiece();
        if (value instanceof Supplier<?> later) {
            value(later.get(), margin);
        } else if (value instanceof Map<?, ?> map) {
            members(map, margin);
        } else if (value instanceof Collection<?> list) {
            elements(list, margin);
        } else if (value == null || value instanceof Boolean || isFinite(value)) {
            out.append(value);
        } else {
            quoted(value.toString());
        }
    }

    /** Returns true for a number that JSON can represent. */
    private static boolean isFinite(Object value) {
        return value instanceof Number number && Double.isFinite(number.doubleValue());
    }

    private void members(Map<?, ?> map, String margin) {
        String inner = style == Style.INDENTED ? margin + STEP : "";
        String before = "{";
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            out.append(before).append(inner);
            quoted(String.valueOf(entry.getKey()));
            out.append(style == Style.INDENTED ? " : " : ":");
            value(entry.getValue(), inner);
            before = ",";
        }
        out.append(map.isEmpty() ? empty("{", "}") : margin + "}");
    }

    private void elements(Collection<?> list, String margin) {
        String inner = style == Style.INDENTED ? margin + STEP : "";
        Iterator<?> elements = list.iterator();
        if (!elements.hasNext()) {
            out.append(empty("[", "]"));
            return;
        }
        String before = "[";
        while (elements.hasNext()) {
            out.append(before).append(inner);
            value(elements.next(), inner);
            before = ",";
        }
        out.append(margin).append(']');
    }

    private String empty(String open, String close) {
        return style == Style.COMPACT ? open + close : open + " " + close;
    }

    private void quoted(String text) {
        out.append('"');
        for (int i = 0; i < text.length(); i++) {
            passPiece();
            char c = text.charAt(i);
            switch (c) {
                case '"' -> out.append("\\\"");
                case '\\' -> out.append("\\\\");
                case '\n' -> out.append("\\n");
                case '\r' -> out.append("\\r");
                case '\t' -> out.append("\\t");
                default -> {
                    if (style == Style.COMPACT) {
                        compactCharacter(c);
                    } else {
                        safeCharacter(text, i);
                    }
                }
            }
        }
        out.append('"');
    }

    private void compactCharacter(char c) {
        if (!controlsDisplay(c)) {
            out.append(c);
        } else if (c == '\b' || c == '\f') {
            out.append(c == '\b' ? "\\b" : "\\f");
        } else {
            out.append("\\u").append(HexFormat.of().withUpperCase().toHexDigits(c));
        }
    }

    private void safeCharacter(String text, int at) {
        char c = text.charAt(at);
        // UTF-8 cannot represent half of a surrogate pair.
        boolean isBare = Character.isSurrogate(c) && !isPaired(text, at);
        if (controlsDisplay(c) || isBare) {
            out.append("\\u").append(HexFormat.of().toHexDigits(c));
        } else {
            out.append(c);
        }
    }

    /** Returns true for control characters, separators of lines, and marks of the direction. A saved text can reach a terminal later. */
    private static boolean controlsDisplay(char c) {
        return c < ' '
                || (c >= 0x7f && c <= 0x9f)
                || c == 0x61c
                || c == 0x200e
                || c == 0x200f
                || (c >= 0x2028 && c <= 0x202e)
                || (c >= 0x2066 && c <= 0x2069);
    }

    private static boolean isPaired(String text, int at) {
        return Character.isHighSurrogate(text.charAt(at))
                ? at + 1 < text.length() && Character.isLowSurrogate(text.charAt(at + 1))
                : at > 0 && Character.isHighSurrogate(text.charAt(at - 1));
    }
}
