package synod.server.json;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.PrettyPrinter;
import tools.jackson.core.SerializableString;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.io.CharacterEscapes;
import tools.jackson.core.io.SerializedString;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;

/**
 * Writes a text, a number, a boolean, null, or a collection or map of these as JSON. Any other value is written as its {@code
 * toString}. It asks a {@link Supplier} for its value, so the event loop can leave that work to the writing thread.
 */
public final class Json {
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .characterEscapes(new DisplayEscapes())
            // The output of "synod tree" is as deep as the tree.
            .streamWriteConstraints(StreamWriteConstraints.builder()
                    .maxNestingDepth(Integer.MAX_VALUE)
                    .build())
            .disable(StreamWriteFeature.AUTO_CLOSE_TARGET, StreamWriteFeature.AUTO_CLOSE_CONTENT)
            .build();

    private Json() {}

    /** Returns a value as one line, without blanks and without a line break. */
    public static String compact(@Nullable Object value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator out = FACTORY.createGenerator(ObjectWriteContext.empty(), bytes)) {
            value(value, out);
        }
        return bytes.toString(StandardCharsets.UTF_8);
    }

    /** Returns a value with indentation, as ZooKeeper's HTTP commands answer, and a line break. */
    public static String text(@Nullable Object value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        write(value, true, bytes);
        return bytes.toString(StandardCharsets.UTF_8);
    }

    /** Writes a value and a line break as UTF-8, in pieces of a few KiB. The stream stays open. */
    public static void write(@Nullable Object value, boolean isIndented, OutputStream bytes) {
        try (JsonGenerator out =
                FACTORY.createGenerator(isIndented ? new Indentation() : ObjectWriteContext.empty(), bytes)) {
            value(value, out);
            out.writeRaw('\n');
        }
    }

    private static void value(@Nullable Object value, JsonGenerator out) {
        // A switch with patterns would generate a class in each run of a command.
        if (value == null) {
            out.writeNull();
        } else if (value instanceof Supplier<?> later) {
            value(later.get(), out);
        } else if (value instanceof Map<?, ?> map) {
            out.writeStartObject();
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                out.writeName(String.valueOf(entry.getKey()));
                value(entry.getValue(), out);
            }
            out.writeEndObject();
        } else if (value instanceof Collection<?> list) {
            out.writeStartArray();
            for (Object element : list) {
                value(element, out);
            }
            out.writeEndArray();
        } else if (value instanceof Boolean flag) {
            out.writeBoolean(flag);
        } else if (value instanceof Number number && Double.isFinite(number.doubleValue())) {
            out.writeNumber(number.toString());
        } else {
            out.writeString(value.toString());
        }
    }

    /** Gives each member and each element a line of its own. */
    private static final class Indentation extends ObjectWriteContext.Base {
        @Override
        public PrettyPrinter getPrettyPrinter() {
            DefaultIndenter lines = new DefaultIndenter("  ", "\n");
            return new DefaultPrettyPrinter().withObjectIndenter(lines).withArrayIndenter(lines);
        }
    }

    /** Also escapes control characters, separators of lines, and marks of the direction. A saved text can reach a terminal later. */
    private static final class DisplayEscapes extends CharacterEscapes {
        private static final long serialVersionUID = 1L;
        private static final int DELETE = 0x7f;

        private final int[] ascii = standardAsciiEscapesForJSON();

        DisplayEscapes() {
            ascii[DELETE] = ESCAPE_STANDARD;
        }

        @Override
        public int[] getEscapeCodesForAscii() {
            return ascii;
        }

        @Override
        public @Nullable SerializableString getEscapeSequence(int c) {
            boolean controlsDisplay = c <= 0x9f
                    || c == 0x61c
                    || c == 0x200e
                    || c == 0x200f
                    || (c >= 0x2028 && c <= 0x202e)
                    || (c >= 0x2066 && c <= 0x2069);
            return controlsDisplay
                    ? new SerializedString(
                            "\\u" + HexFormat.of().withUpperCase().toHexDigits((char) c))
                    : null;
        }
    }
}
