package synod.cli.sessions;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import synod.cli.output.HumanText;
import synod.cli.output.Table;
import synod.cli.sessions.SessionAnswers.Answer;

/**
 * Merges the answers of all servers about a session: its state, its events in the order of their times, and the cause of an expiry.
 * {@code core/session-story.js} does the same in the console.
 */
final class SessionStory {
    private static final String GAP = "  ";
    private static final String HERE = "connected to this server";
    private static final String EXPIRED = "expired";
    private static final String CLOSED = "closed by the client";
    private static final String SILENCE = "no message from the client";
    private static final String STALL = ".*; in (that time|the minute before), .*";

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSS xxx", Locale.ROOT);

    /** @param millis 0 if the time has an unknown form */
    private record Event(long millis, String time, String server, String text) {
        static Event of(String time, String server, String text) {
            try {
                long millis = TIME.parse(time, Instant::from).toEpochMilli();
                return new Event(millis, HumanText.time(millis, ZoneId.systemDefault()), server, text);
            } catch (DateTimeParseException e) {
                return new Event(0, time, server, text);
            }
        }
    }

    private SessionStory() {}

    static List<String> lines(List<Answer> answers) {
        List<Answer> reports = answers.stream().filter(Answer::isReport).toList();
        List<Event> events = events(reports);
        List<String> lines = new ArrayList<>();
        if (!reports.isEmpty()) {
            lines.add(state(reports, events));
        }
        if (!events.isEmpty()) {
            Table table = new Table("TIME", "SERVER", "EVENT");
            events.forEach(event -> table.add(List.of(event.time, event.server, event.text)));
            lines.addAll(table.lines());
        }
        if (events.stream().anyMatch(event -> event.text.contains(SILENCE))) {
            lines.add(cause(events, reports.size() == answers.size()));
        }
        answers.stream()
                .filter(answer -> !answer.isReport())
                .forEach(answer -> lines.add("No answer from " + answer.server() + ": "
                        + (answer.error() == null ? String.join(" ", answer.lines()) : answer.error())));
        return lines.stream().map(HumanText::inline).toList();
    }

    private static List<Event> events(List<Answer> reports) {
        List<Event> events = new ArrayList<>();
        for (Answer report : reports) {
            List<String> own = report.lines().subList(1, report.lines().size());
            for (String line : own) {
                String[] parts = line.split(GAP, 2);
                String text = parts[parts.length - 1];
                boolean isCommon = text.equals(EXPIRED) || text.equals(CLOSED);
                if (!isCommon || events.stream().noneMatch(event -> event.text.equals(text))) {
                    events.add(Event.of(parts[0], isCommon ? "all" : report.server(), text));
                }
            }
        }
        events.sort(Comparator.comparingLong(Event::millis)
                .thenComparing(Event::time)
                .thenComparing(event -> event.server.equals("all")));
        return events;
    }

    private static String state(List<Answer> reports, List<Event> events) {
        // A server that lags can still have a session that has ended.
        boolean hasEnded =
                events.stream().anyMatch(event -> event.text.startsWith(EXPIRED) || event.text.equals(CLOSED));
        Answer best = reports.stream()
                .min(Comparator.comparing(
                                (Answer report) -> report.lines().get(0).contains(": not open") != hasEnded)
                        .thenComparing(report -> !report.lines().get(0).contains(HERE)))
                .orElseThrow();
        return best.lines()
                .get(0)
                .replace(
                        ", as far as this server knows",
                        hasEnded ? "" : ", and no server that has answered remembers its end")
                .replace("this server", best.server());
    }

    private static String cause(List<Event> events, boolean isComplete) {
        String stalled = events.stream()
                .filter(event -> event.text.matches(STALL))
                .map(Event::server)
                .distinct()
                .collect(Collectors.joining(" and "));
        if (!stalled.isEmpty()) {
            return "Cause: possibly the stall of " + stalled
                    + ". If that is much shorter than the timeout, check the client.";
        }
        return (isComplete ? "Cause: no server with a part in the session has stalled." : "Cause: no stall is known.")
                + " The client was frozen, has died, or could not reach a server.";
    }
}
