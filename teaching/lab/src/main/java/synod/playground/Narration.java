package synod.playground;

import java.util.ArrayList;
import java.util.List;
import synod.lab.trace.Trace.Event;
import synod.lab.trace.Trace.Kind;

/** Describes the events of a step in whole sentences, for the page and for screen readers. */
final class Narration {
    /** An event with its sentence. One sentence describes the same message to several receivers. */
    record Sentence(Event event, String text) {}

    private Narration() {}

    static List<Sentence> of(List<String> names, List<Event> events) {
        List<Sentence> sentences = new ArrayList<>();
        int at = 0;
        while (at < events.size()) {
            Event event = events.get(at++);
            List<String> others = new ArrayList<>();
            others.add(event.other() < 0 ? "" : names.get(event.other()));
            while (at < events.size() && isSameMessage(event, events.get(at))) {
                others.add(names.get(events.get(at++).other()));
            }
            sentences.add(
                    new Sentence(event, text(event, event.node() < 0 ? "" : names.get(event.node()), and(others))));
        }
        return sentences;
    }

    private static boolean isSameMessage(Event one, Event other) {
        return one.kind() == Kind.SENT
                && other.kind() == Kind.SENT
                && one.node() == other.node()
                && one.name().equals(other.name())
                && one.text().equals(other.text());
    }

    private static String and(List<String> names) {
        int last = names.size() - 1;
        return last == 0 ? names.get(0) : String.join(", ", names.subList(0, last)) + " and " + names.get(last);
    }

    /** Returns the text between a process and its event: a space before a verb, and a colon before a state. */
    private static String joint(String name) {
        return name.matches("([a-z]+s|no longer|promised|accepted|refused) .*") ? " " : ": ";
    }

    private static String text(Event event, String node, String other) {
        String message = "\"" + MessageLabels.whole(event.name(), event.text()) + "\"";
        String more = event.text().isEmpty() ? "." : " (" + event.text() + ").";
        return switch (event.kind()) {
            case SENT -> node + " sends " + message + " to " + other + ".";
            case DELIVERED -> node + " receives " + message + " from " + other + ".";
            case DUPLICATED -> node + " receives a copy of " + message + " from " + other + ".";
            case DROPPED ->
                event.name() + " from " + other + " to " + node + " is lost"
                        + (event.text().equals("lost") ? "." : more);
            case FORCED -> node + " writes to its disk.";
            case STATE, ANSWERED -> node + joint(event.name()) + event.name() + more;
            case DECIDED ->
                node
                        + (event.name().startsWith("learns") ? " " : " applies ")
                        + event.name().replace(": lead", ": new leader")
                        + more;
            case NOTE -> {
                if (node.isEmpty()) {
                    yield event.text();
                }
                yield (event.message() > 0 ? "" : node + joint(event.name())) + event.name() + more;
            }
            case TIMER -> "The timer of " + node + " expires.";
            case CRASHED -> node + " crashes. It loses its memory, but not its disk.";
            case RESTARTED -> node + " restarts from its disk.";
            case DISK_LOST -> node + " loses its disk.";
            case PAUSED -> node + " is paused. It does not notice that time passes.";
            case RESUMED -> node + " resumes.";
            case PARTITIONED ->
                "The network is cut into {" + event.text().replace(" ", ", ").replace(", |, ", "} and {") + "}.";
            case HEALED -> "The network is whole again.";
            case ASKED -> node + " gets a request from a client: " + event.name() + ".";
            case RULE_BROKEN ->
                "A rule is broken (" + event.name() + "): " + event.text().replace("T: ", "");
        };
    }
}
