package synod.cli.restore;

import java.time.ZonedDateTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.cli.client.UsageException;
import synod.cli.client.VerbContext;

/** Reads the options {@code --since}, {@code --until}, {@code --op} and {@code --author}, which select changes in the history. */
final class HistoryFilter {
    static final String OP = "Only this operation: create, set, acl or delete.";
    static final String AUTHOR = "Only changes of this whole identity or address, such as digest:app or 10.0.0.7.";

    private HistoryFilter() {}

    /** Returns the arguments for the server. */
    static Map<String, String> arguments(
            VerbContext context,
            @Nullable String since,
            @Nullable String until,
            @Nullable String op,
            ZonedDateTime now) {
        if (op != null && !List.of("create", "set", "acl", "delete").contains(op)) {
            throw new UsageException("--op must be create, set, acl or delete");
        }
        long sinceMillis = since == null ? 0 : Moment.time("--since", since, now);
        long untilMillis = until == null ? Long.MAX_VALUE : Moment.time("--until", until, now);
        if (sinceMillis > Math.min(untilMillis, now.toInstant().toEpochMilli())) {
            context.warn("no change can match, because --since is "
                    + (sinceMillis > untilMillis ? "after --until" : "in the future"));
        }
        Map<String, String> arguments = new HashMap<>();
        if (since != null) {
            arguments.put("since", Long.toString(sinceMillis));
        }
        if (until != null) {
            arguments.put("until", Long.toString(untilMillis));
        }
        if (op != null) {
            arguments.put("op", op);
        }
        return arguments;
    }

    /** Adds the argument for {@code --author}, if there is one. */
    static void addAuthor(Map<String, String> arguments, @Nullable String author) {
        if ("".equals(author)) {
            throw new UsageException("--author needs a whole identity or address from synod history");
        }
        if (author != null) {
            arguments.put("author", author);
        }
    }
}
