package synod.server.process;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Ring buffer with the last events of the event loop. If a protocol rule is broken, the events are written to a file
 * for the bug report. Recording an event stores only references and two numbers; the text is made when it is needed.
 */
public final class EventRing {
    private final long[] times;
    private final @Nullable Object[] subjects;
    private final String[] kinds;
    private final long[] first;
    private final long[] second;
    private long count;

    /** @param capacity the number of events to keep; a power of two */
    public EventRing(int capacity) {
        if (Integer.bitCount(capacity) != 1) {
            throw new IllegalArgumentException("a ring's capacity must be a power of two, not " + capacity);
        }
        times = new long[capacity];
        subjects = new Object[capacity];
        kinds = new String[capacity];
        first = new long[capacity];
        second = new long[capacity];
    }

    /**
     * Adds an event.
     *
     * @param now monotonic nanoseconds
     * @param kind the kind of event, a constant
     * @param subject an immutable value to show with the event, or null
     * @param a a number to show with the event
     * @param b a second number
     */
    public void record(long now, String kind, @Nullable Object subject, long a, long b) {
        int slot = (int) count & (times.length - 1);
        times[slot] = now;
        // Most events have the same kind, and to store a reference costs a memory barrier of the garbage collector.
        if (!kind.equals(kinds[slot])) {
            kinds[slot] = kind;
        }
        subjects[slot] = subject;
        first[slot] = a;
        second[slot] = b;
        count++;
    }

    /**
     * Returns the kept events, oldest first. Each line has the number of the event, its age in milliseconds, and its
     * text.
     */
    public List<String> lines(long now) {
        List<String> lines = new ArrayList<>();
        for (long i = Math.max(0, count - times.length); i < count; i++) {
            int slot = (int) i & (times.length - 1);
            Object subject = subjects[slot];
            lines.add(i + " -" + (now - times[slot]) / 1e6 + "ms " + kinds[slot] + " " + first[slot] + " "
                    + second[slot] + (subject == null ? "" : " " + shortened(String.valueOf(subject))));
        }
        return lines;
    }

    /** Returns the same lines as the content of a file. */
    public byte[] dump(long now) {
        return (String.join("\n", lines(now)) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    private static String shortened(String text) {
        return text.length() <= 300 ? text : text.substring(0, 300) + "...";
    }
}
