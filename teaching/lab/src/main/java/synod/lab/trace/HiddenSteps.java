package synod.lab.trace;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import synod.lab.trace.Trace.Event;
import synod.lab.trace.Trace.Kind;

/** Summary of steps that are not drawn: the last states, the broken rules, and the messages with one visible end. */
final class HiddenSteps {
    private static final Set<Kind> PROCESS =
            EnumSet.of(Kind.STATE, Kind.CRASHED, Kind.RESTARTED, Kind.PAUSED, Kind.RESUMED);
    private static final Set<Kind> NETWORK = EnumSet.of(Kind.PARTITIONED, Kind.HEALED);

    private final List<Event> kept = new ArrayList<>();

    void add(Event event) {
        switch (event.kind()) {
            case SENT, RULE_BROKEN -> kept.add(event);
            case DELIVERED, DROPPED -> {
                if (!kept.removeIf(sent -> sent.kind() == Kind.SENT && sent.message() == event.message())) {
                    kept.add(event);
                }
            }
            case STATE, CRASHED, RESTARTED, PAUSED, RESUMED -> replace(PROCESS, event);
            case PARTITIONED, HEALED -> replace(NETWORK, event);
            case ASKED, ANSWERED, DECIDED, DISK_LOST, DUPLICATED, FORCED, NOTE, TIMER -> {
                // The rest of the picture does not depend on these.
            }
        }
    }

    private void replace(Set<Kind> kinds, Event event) {
        kept.removeIf(earlier -> earlier.node() == event.node() && kinds.contains(earlier.kind()));
        kept.add(event);
    }

    List<Event> events() {
        return List.copyOf(kept);
    }
}
