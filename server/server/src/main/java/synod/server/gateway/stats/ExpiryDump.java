package synod.server.gateway.stats;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Part of the reply to {@code dump}: lines grouped by expiry time, earliest first. */
public final class ExpiryDump {
    private static final DateTimeFormatter DATE =
            DateTimeFormatter.ofPattern("EEE MMM dd HH:mm:ss zzz uuuu", Locale.US);

    private final SortedMap<Long, List<String>> blocks = new TreeMap<>();
    private int size;

    /** Adds a line with its expiry time, in milliseconds since 1970. */
    public void add(long endMillis, String line) {
        blocks.computeIfAbsent(endMillis, end -> new ArrayList<>()).add(line);
        size++;
    }

    /** Returns a line with the number of groups and lines, then each group with its date. */
    public List<String> lines(String name) {
        List<String> lines = new ArrayList<>();
        lines.add(name + " (" + blocks.size() + ")/(" + size + "):");
        for (Map.Entry<Long, List<String>> block : blocks.entrySet()) {
            String date = DATE.format(Instant.ofEpochMilli(block.getKey()).atZone(ZoneId.systemDefault()));
            lines.add(block.getValue().size() + " expire at " + date + ":");
            block.getValue().forEach(line -> lines.add("\t" + line));
        }
        return lines;
    }
}
