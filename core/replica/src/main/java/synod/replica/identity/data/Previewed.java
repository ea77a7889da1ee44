package synod.replica.identity.data;

import java.io.IOException;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import synod.kernel.NodeId;

/**
 * The processes that have described their copies in the preview of a recovery, and may therefore quarantine their data for its timeline.
 * The list is among the first files of that timeline, so that it survives a crash of the recovering server. A copy of the disk does no harm,
 * because an incarnation ends with its process.
 *
 * @param incarnations by server number
 */
public record Previewed(SortedMap<NodeId, Long> incarnations) {
    public static final Place FILE = Place.ROOT.child("previewed");
    public static final Previewed NONE = new Previewed(new TreeMap<>());

    /** Returns the content of the file: a line for each server, with its number and its incarnation in hex. */
    public String text() {
        return incarnations.entrySet().stream().map(Previewed::lineOf).collect(Collectors.joining());
    }

    private static String lineOf(Map.Entry<NodeId, Long> process) {
        return process.getKey().value() + " " + Long.toHexString(process.getValue()) + "\n";
    }

    /** Reads the file. A missing file or a damaged line consents to nothing. */
    public static Previewed in(DataVolumes volumes) throws IOException {
        SortedMap<NodeId, Long> found = new TreeMap<>();
        String text = volumes.exists(FILE) ? volumes.read(FILE) : "";
        for (String line : text.lines()
                .filter(each -> each.matches("[0-9]{1,5} [0-9a-f]{0,15}[13579bdf]"))
                .toList()) {
            int space = line.indexOf(' ');
            int number = Integer.parseInt(line.substring(0, space));
            if (number <= NodeId.MAX_VALUE) {
                found.put(NodeId.of(number), Long.parseUnsignedLong(line.substring(space + 1), 16));
            }
        }
        return new Previewed(found);
    }
}
