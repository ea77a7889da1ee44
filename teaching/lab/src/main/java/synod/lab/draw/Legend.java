package synod.lab.draw;

import java.util.Collection;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import synod.lab.draw.Arrow.End;
import synod.lab.trace.Trace;
import synod.lab.trace.Trace.Event;
import synod.lab.trace.Trace.Kind;
import synod.lab.trace.Trace.Step;
import synod.lab.trace.Trace.Tone;

/** Explains the symbols of a picture. It contains only those that the picture uses. */
final class Legend {
    private static final int WIDTH = 38;
    private static final int HEIGHT = 20;

    private final Svg svg = new Svg();
    private final Set<Kind> kinds = EnumSet.noneOf(Kind.class);

    /** The names of the states that colour the line of a process. */
    private final Map<Tone, String> states = new LinkedHashMap<>();

    private final Set<Tone> ballots = EnumSet.noneOf(Tone.class);

    private Legend(Trace trace) {
        for (Step step : trace.steps()) {
            for (Event event : step.events()) {
                kinds.add(event.kind());
                if (event.tone().compareTo(Tone.BALLOT_1) >= 0) {
                    ballots.add(event.tone());
                } else if (event.kind() == Kind.STATE && event.tone() != Tone.PLAIN) {
                    states.putIfAbsent(event.tone(), event.name());
                }
            }
        }
    }

    /** Returns the legend of a picture as a list for its page. */
    static String of(Trace trace, Collection<Arrow> arrows) {
        return new Legend(trace).list(arrows);
    }

    private String list(Collection<Arrow> arrows) {
        svg.open("ul", "class", "legend", "aria-label", "Legend").newLine();
        entry("process; time runs downward", () -> line("line", WIDTH / 2));
        states.forEach((tone, name) -> entry(name, () -> line("line is " + Label.tone(tone), WIDTH / 2)));
        if (!ballots.isEmpty()) {
            entry("one colour per ballot or epoch", this::ballots);
        }
        for (End end : End.values()) {
            if (arrows.stream().anyMatch(arrow -> arrow.end() == end)) {
                entry(meaning(end), () -> arrow(end));
            }
        }
        for (Kind kind : kinds) {
            String meaning = meaning(kind);
            if (!meaning.isEmpty()) {
                entry(meaning, () -> event(kind));
            }
        }
        return svg.close("ul").newLine().toString();
    }

    private void entry(String meaning, Runnable sample) {
        svg.open("li").open("svg", "class", "lab", "width", WIDTH, "height", HEIGHT, "aria-hidden", "true");
        sample.run();
        svg.close("svg").text("span", meaning).close("li").newLine();
    }

    private void line(String look, int x) {
        svg.empty("line", "class", look, "x1", x, "y1", 0, "x2", x, "y2", HEIGHT);
    }

    private void ballots() {
        int x = (WIDTH - 8 * (ballots.size() - 1)) / 2;
        for (Tone tone : ballots) {
            line("line is " + Label.tone(tone), x);
            x += 8;
        }
    }

    private void arrow(End end) {
        svg.open("g", "class", "message " + end.look() + " t-plain");
        Sign.arrow(svg, end, new Line(3, 6, end == End.LOST ? WIDTH - 8 : WIDTH - 3, 14));
        svg.close("g");
    }

    private void event(Kind kind) {
        int x = WIDTH / 2;
        int y = HEIGHT / 2;
        switch (kind) {
            case PARTITIONED -> {
                for (int side = 0; side < 2; side++) {
                    svg.empty("rect", "class", "side side" + side, "x", 20 * side, "width", 18, "height", HEIGHT);
                }
            }
            case ASKED -> svg.text("text", "\u25b8", "class", "label t-plain", "x", x - 3, "y", y + 4);
            case ANSWERED -> svg.text("text", "\u25c2", "class", "label t-plain", "x", x - 3, "y", y + 4);
            default -> {
                line("line", x);
                if (kind == Kind.CRASHED || kind == Kind.PAUSED) {
                    svg.empty("rect", "class", "ground", "x", x - 4, "y", y, "width", 8, "height", y);
                    String look = kind == Kind.PAUSED ? "line paused" : "line down";
                    svg.empty("line", "class", look, "x1", x, "y1", y, "x2", x, "y2", HEIGHT);
                }
                Sign.event(svg, kind, x, y);
            }
        }
    }

    private static String meaning(End end) {
        return switch (end) {
            case ARRIVED -> "message";
            case COPY -> "copy of a message";
            case LOST -> "lost message";
            case OPEN -> "message in transit at the end";
        };
    }

    /** Returns the meaning of an event's symbol, or an empty text if the event has only a label. */
    private static String meaning(Kind kind) {
        return switch (kind) {
            case FORCED -> "fsync: data is durable";
            case TIMER -> "timer expires";
            case CRASHED -> "crash; the process is down";
            case RESTARTED -> "restart";
            case PAUSED -> "pause";
            case RESUMED -> "end of the pause";
            case PARTITIONED -> "sides of a partition";
            case ASKED -> "request of a client";
            case ANSWERED -> "reply to a client";
            case SENT, DELIVERED, DROPPED, DUPLICATED, STATE, NOTE, DISK_LOST, HEALED, DECIDED, RULE_BROKEN -> "";
        };
    }
}
