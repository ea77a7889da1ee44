package synod.cli.status;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import synod.cli.output.HumanText;
import synod.kernel.JsonPart;

/** The lines of {@code synod top}. They contain no control characters, whichever paths the clients use. */
final class TopText {
    private static final String SERVER = "%-6s  %-10s %9s %9s %7s %10s %6s %7s";
    private static final String ROW = "%9s %11s %9s %14s  %s";

    /** A smaller error of a share is not shown. */
    private static final double NOTABLE_ERROR = 0.005;

    private static final double GIBIBYTE = 1 << 30;

    private TopText() {}

    static List<String> lines(TopReport report) {
        List<String> lines = new ArrayList<>();
        lines.add(String.format(
                Locale.ROOT, SERVER, "SERVER", "ROLE", "OPS/S", "P99 MS", "BEHIND", "DISK FREE", "HEAP", "CONNS"));
        report.members().forEach(member -> lines.add(line(member)));
        lines.add("");
        lines.add(title(report));
        boolean isWatches = report.query().by().equals("watches");
        String name = switch (report.query().by()) {
            case "clients" -> "CLIENT";
            case "identities" -> "IDENTITY";
            case "sessions" -> "SESSION";
            default -> "PATH";
        };
        lines.add(String.format(
                Locale.ROOT,
                ROW,
                isWatches ? "SET/S" : "OPS/S",
                "BYTES/S",
                isWatches ? "EVENTS/S" : "WRITES/S",
                "SHARE",
                name));
        for (TopReport.Row row : report.rows()) {
            String error = row.shareError() < NOTABLE_ERROR
                    ? ""
                    : String.format(Locale.ROOT, " +-%.1f", 100 * row.shareError());
            lines.add(String.format(
                    Locale.ROOT,
                    ROW,
                    rate(row.ops()),
                    HumanText.size(Math.round(row.bytes())),
                    rate(isWatches ? row.events() : row.writes()),
                    String.format(Locale.ROOT, "%.1f%s %%", 100 * row.share(), error),
                    row.name() + (row.address() == null ? "" : "  " + row.address())));
        }
        if (report.rows().isEmpty()) {
            lines.add("Nothing in this period.");
        }
        report.members().stream()
                .filter(member -> member.table().shown("sampling").equals("false"))
                .forEach(member -> lines.add("Server " + member.id()
                        + " is not in the table: POST /api/v1/top?sampling=true starts its samples."));
        return lines.stream().map(HumanText::inline).map(HumanText::escaped).toList();
    }

    private static String title(TopReport report) {
        TopQuery query = report.query();
        return String.format(
                        Locale.ROOT,
                        "Top %s by %s, last %s",
                        query.by(),
                        query.order(),
                        query.window() < 60 ? query.window() + " s" : query.window() / 60 + " min")
                + (query.hasPaths() ? ", depth " + query.depth() : "")
                + (query.filter().isEmpty() ? "" : ", with \"" + query.filter() + "\"")
                + (report.hiddenShare() < NOTABLE_ERROR
                        ? ""
                        : String.format(Locale.ROOT, "; %.0f %% not shown", 100 * report.hiddenShare()));
    }

    private static String line(TopReport.Member member) {
        if (member.error() != null) {
            return String.format(Locale.ROOT, "%-6d  %s", member.id(), member.error());
        }
        JsonPart server = member.now().at("server");
        JsonPart current = member.now().at("current");
        return String.format(
                Locale.ROOT,
                SERVER,
                member.id(),
                server.shown("role"),
                rate(current.decimal("ops")),
                current.has("p99Millis") ? String.format(Locale.ROOT, "%.1f", current.decimal("p99Millis")) : "-",
                server.shown("behindSlots"),
                member.freeBytes() < 0 ? "-" : String.format(Locale.ROOT, "%.1f GiB", member.freeBytes() / GIBIBYTE),
                100 * server.number("heapBytes") / Math.max(1, server.number("maxHeapBytes")) + " %",
                server.shown("connections"));
    }

    private static String rate(double perSecond) {
        return perSecond > 0 && perSecond < 10
                ? String.format(Locale.ROOT, "%.1f", perSecond)
                : String.format(Locale.ROOT, "%,.0f", perSecond);
    }
}
