package synod.verbs.demo;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import synod.server.json.Json;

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
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("protocol", protocol);
        object.put("transfers", transfers);
        object.put("concurrency", concurrency);
        object.put("committed", committed);
        object.put("aborted", aborted);
        object.put("unknown", unknown);
        object.put("crashReached", isReached);
        object.put("inDoubt", inDoubt);
        object.put("perSecond", Math.rint(perSecond * 10) / 10);
        object.put("messagesPerTransaction", Math.rint(messages * 10) / 10);
        object.put("forcedWritesPerTransaction", Math.rint(forcedWrites * 10) / 10);
        object.put("expected", expected);
        object.put("found", found);
        object.put("kept", isTotalCorrect());
        return Json.compact(object);
    }
}
