package synod.cli.tx;

import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** Result of a demo. */
final class DemoResult {
    private final String protocol;
    private final int transfers;
    private final int concurrency;
    private final long expected;
    final List<String> inDoubt = new ArrayList<>();
    int committed;
    int aborted;
    int unknown;
    boolean isReached;
    long found;
    double perSecond;
    double messages;
    double forcedWrites;

    DemoResult(String protocol, int transfers, int concurrency, long expected) {
        this.protocol = protocol;
        this.transfers = transfers;
        this.concurrency = concurrency;
        this.expected = expected;
    }

    boolean isTotalCorrect() {
        return found == expected;
    }

    /** Returns the result as text. */
    List<String> lines() {
        return List.of(
                transfers + " transfers: " + committed + " committed, " + aborted + " aborted, " + unknown + " unknown",
                String.format(
                        Locale.ROOT,
                        "before any crash, with %d at a time: %.0f commits per second, %.1f messages and %.1f fsyncs per transfer",
                        concurrency,
                        perSecond,
                        messages,
                        forcedWrites),
                isTotalCorrect()
                        ? "the total is correct: " + found
                        : "THE TOTAL IS WRONG: " + found + " instead of " + expected);
    }

    /** Returns the result as a JSON object on one line. */
    String json() {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = new JsonFactory().createGenerator(ObjectWriteContext.empty(), text)) {
            out.writeStartObject();
            out.writeStringProperty("protocol", protocol);
            out.writeNumberProperty("transfers", transfers);
            out.writeNumberProperty("concurrency", concurrency);
            out.writeNumberProperty("committed", committed);
            out.writeNumberProperty("aborted", aborted);
            out.writeNumberProperty("unknown", unknown);
            out.writeBooleanProperty("crashReached", isReached);
            out.writeName("inDoubt");
            out.writeStartArray();
            inDoubt.forEach(out::writeString);
            out.writeEndArray();
            out.writeNumberProperty("perSecond", Math.rint(perSecond * 10) / 10);
            out.writeNumberProperty("messagesPerTransaction", Math.rint(messages * 10) / 10);
            out.writeNumberProperty("forcedWritesPerTransaction", Math.rint(forcedWrites * 10) / 10);
            out.writeNumberProperty("expected", expected);
            out.writeNumberProperty("found", found);
            out.writeBooleanProperty("kept", isTotalCorrect());
            out.writeEndObject();
        }
        return text.toString();
    }
}
