package synod.feature.mirror;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.server.http.AdminArguments;
import synod.service.mirror.state.PathFilter;
import synod.service.mirror.state.Position;

/**
 * The request for a change stream.
 *
 * @param from the position after which the stream begins; none for the present one
 * @param lastPart the last part of the transaction at {@code from} that the reader has; {@link #ALL_PARTS} if it has all
 * @param isCopy true to begin with all znodes
 * @param isSse true for server-sent events, false for JSON lines
 * @param hasValues false to leave out the data
 */
record ChangeQuery(Bytes path, Position from, int lastPart, boolean isCopy, boolean isSse, boolean hasValues) {
    static final int ALL_PARTS = Integer.MAX_VALUE;

    /**
     * @param lastEventId the header that a browser sends when it reconnects; it replaces the parameter {@code from}
     * @throws IllegalArgumentException if a parameter is invalid
     */
    static ChangeQuery of(AdminArguments arguments, @Nullable String lastEventId) {
        String from = lastEventId == null || lastEventId.isEmpty() ? arguments.text("from", "now") : lastEventId;
        String[] parts = from.split("/", 2);
        if (parts.length == 2 && !parts[1].matches("[0-9]{1,9}")) {
            throw new IllegalArgumentException(
                    "the id of an event looks like f3a9c1d0:0x500000012/0, not like \"" + from + "\"");
        }
        Position position = from.equals("now") || from.equals("start") ? Position.NONE : Position.parse(parts[0]);
        return new ChangeQuery(
                arguments.path("path"),
                position,
                parts.length == 2 && position.zxid() > 0 ? Integer.parseInt(parts[1]) : ALL_PARTS,
                from.equals("start"),
                arguments.word("format", "sse", "jsonl").equals("sse"),
                arguments.flag("values", true));
    }

    /** Returns the position after which the reader needs entries. If it stopped within a transaction, this is just before it. */
    Position resumesAfter() {
        return lastPart == ALL_PARTS ? from : new Position(from.formation(), from.zxid() - 1, Position.UNCOUNTED);
    }

    PathFilter filter() {
        return new PathFilter(false, List.of(path), List.of(), true, false);
    }
}
