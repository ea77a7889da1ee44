package synod.lab.draw;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import synod.lab.trace.Trace;
import synod.lab.trace.Trace.Event;

/**
 * Arrow of one message.
 *
 * @param end the kind of its end
 * @param sent the event that sent the message
 * @param step the step in which it was sent
 * @param until the step in which it arrived or was lost; the number of steps if it was still in transit at the end
 * @param line the line from the sender to the end
 */
record Arrow(End end, Event sent, int step, int until, Line line) {
    /** End of an arrow. */
    enum End {
        ARRIVED,
        /** A copy arrived. The message itself has another arrow. */
        COPY,
        LOST,
        /** The message was still in transit when the run ended. */
        OPEN;

        /** Returns the class of its style. */
        String look() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private record Departure(int step, Event event) {}

    /** Returns the arrows of all messages. */
    static List<Arrow> all(Trace trace, Layout layout) {
        List<Arrow> arrows = new ArrayList<>();
        Map<Long, Departure> underWay = new LinkedHashMap<>();
        for (int step = 0; step < trace.steps().size(); step++) {
            int losses = 0;
            for (Event event : trace.steps().get(step).events()) {
                switch (event.kind()) {
                    case SENT -> underWay.put(event.message(), new Departure(step, event));
                    case DELIVERED -> {
                        arrows.add(arrival(End.ARRIVED, departure(underWay, event), step, layout));
                        underWay.remove(event.message());
                    }
                    case DUPLICATED -> arrows.add(arrival(End.COPY, departure(underWay, event), step, layout));
                    case DROPPED -> {
                        arrows.add(loss(departure(underWay, event), step, losses, layout));
                        underWay.remove(event.message());
                        losses++;
                    }
                    default -> {
                        // Other events have no arrow.
                    }
                }
            }
        }
        for (Departure open : underWay.values()) {
            int y = layout.departure(open.step, open.event.node());
            Line line = line(open, layout, layout.pitch() / 4, y + 8);
            arrows.add(new Arrow(End.OPEN, open.event, open.step, trace.steps().size(), line));
        }
        return arrows;
    }

    private static Departure departure(Map<Long, Departure> underWay, Event event) {
        Departure departure = underWay.get(event.message());
        if (departure == null) {
            throw new IllegalArgumentException("a message arrived or was lost before it was sent: " + event);
        }
        return departure;
    }

    private static Arrow arrival(End end, Departure from, int step, Layout layout) {
        int distance = Math.abs(layout.x(from.event.other()) - layout.x(from.event.node())) - 4;
        return new Arrow(end, from.event, from.step, step, line(from, layout, distance, layout.arrival(step)));
    }

    /** A lost message ends just before its receiver. Otherwise it would seem to be meant for a process on the way. */
    private static Arrow loss(Departure from, int step, int number, Layout layout) {
        int gap = Math.min(2 * Layout.BESIDE, layout.pitch() / 3);
        int distance = Math.abs(layout.x(from.event.other()) - layout.x(from.event.node())) - gap;
        int y = layout.loss(step, from.event.node(), number);
        return new Arrow(End.LOST, from.event, from.step, step, line(from, layout, distance, y));
    }

    private static Line line(Departure from, Layout layout, int distance, int y) {
        int x = layout.x(from.event.node());
        int direction = from.event.other() > from.event.node() ? 1 : -1;
        return new Line(x, layout.departure(from.step, from.event.node()), x + direction * distance, y);
    }
}
