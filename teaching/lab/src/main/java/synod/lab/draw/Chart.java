package synod.lab.draw;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.lab.draw.Arrow.End;
import synod.lab.draw.Label.Text;
import synod.lab.trace.Trace;

/**
 * The arrows and labels of a run with their places. Labels overlap neither each other nor a process. If a label finds no
 * free place, its step gets more room and the search starts again.
 */
final class Chart {
    private static final int MAX_ROUNDS = 100;

    private final Trace trace;
    private final Layout layout;
    private final List<Arrow> arrows;
    private final List<Label> labels = new ArrayList<>();

    /** Places that are in use. */
    private final List<Box> taken = new ArrayList<>();

    /** The steps that need more room above. */
    private final List<Integer> crowded = new ArrayList<>();

    private Chart(Trace trace, int[] extra, boolean isNarrow) {
        this.trace = trace;
        this.layout = new Layout(trace, extra, isNarrow);
        this.arrows = Arrow.all(trace, layout);
        if (isNarrow) {
            placeInColumn();
        } else {
            placeBetweenProcesses();
        }
    }

    private void placeInColumn() {
        for (int step = 0; step < trace.steps().size(); step++) {
            List<Text> lines = layout.column(step);
            int top = layout.arrival(step) - TextSize.LINE / 2;
            Box place = new Box(layout.columnLeft(), top, layout.width(), top + lines.size() * TextSize.LINE);
            add(new Label(step, place, "start", lines));
        }
    }

    private void placeBetweenProcesses() {
        takeBanners();
        arrows.forEach(this::takeEnd);
        for (int step = 0; step < trace.steps().size(); step++) {
            for (int node = 0; node < trace.nodes().size(); node++) {
                placeEvents(step, node);
            }
        }
        arrows.forEach(this::placeMessage);
    }

    static Chart of(Trace trace) {
        int[] extra = new int[trace.steps().size() + 1];
        Chart chart = new Chart(trace, extra, false);
        for (int round = 0; round < MAX_ROUNDS && !chart.crowded.isEmpty(); round++) {
            chart.crowded.stream().distinct().forEach(step -> extra[step] += TextSize.LINE);
            chart = new Chart(trace, extra, false);
        }
        return chart;
    }

    /** Returns the chart for a phone. A step at a new time has room for that time above its labels. */
    static Chart narrow(Trace trace) {
        int[] extra = new int[trace.steps().size() + 1];
        for (int step = 0; step < trace.steps().size(); step++) {
            boolean isLater = step == 0
                    || trace.steps().get(step).nanos()
                            != trace.steps().get(step - 1).nanos();
            extra[step] = isLater ? TextSize.BASELINE : 0;
        }
        return new Chart(trace, extra, true);
    }

    Layout layout() {
        return layout;
    }

    List<Arrow> arrows() {
        return arrows;
    }

    List<Label> labels() {
        return labels;
    }

    private void takeBanners() {
        for (int step = 0; step < trace.steps().size(); step++) {
            if (layout.bannerEnd(step) > layout.top(step)) {
                taken.add(new Box(0, layout.top(step), layout.width(), layout.bannerEnd(step)));
            }
            if (layout.verdictTop(step) < layout.bottom(step)) {
                taken.add(new Box(0, layout.verdictTop(step), layout.width(), layout.bottom(step)));
            }
        }
    }

    /** Keeps the head of an arrow, or the cross of a lost message, free of labels. */
    private void takeEnd(Arrow arrow) {
        int x = arrow.line().x2();
        int y = arrow.line().y2();
        int back = x - 10 * arrow.line().direction();
        taken.add(
                arrow.end() == End.LOST
                        ? Box.around(x, y, 10, 10)
                        : new Box(Math.min(x, back), y - 4, Math.max(x, back), y + 4));
    }

    /** Places the events of a process on that side of its line where fewer arrows pass. */
    private void placeEvents(int step, int node) {
        List<Text> lines = Label.ofEvents(trace.steps().get(step), node);
        if (lines.isEmpty()) {
            return;
        }
        int width = Label.width(lines);
        int height = lines.size() * TextSize.LINE;
        int right = layout.x(node) + Layout.BESIDE;
        int left = layout.x(node) - Layout.BESIDE - width;
        List<Box> places = new ArrayList<>();
        int level = layout.arrival(step) - TextSize.LINE / 2;
        int end = step + 1 < trace.steps().size() ? layout.arrival(step + 1) : layout.height();
        for (int top = level; places.isEmpty() || top + height <= end; top += TextSize.LINE - 2) {
            places.add(new Box(right, top, right + width, top + height));
            if (node > 0) {
                places.add(new Box(left, top, left + width, top + height));
            }
        }
        Box place = choose(places, step + 1, null);
        add(new Label(step, place, place.left() == right ? "start" : "end", lines));
    }

    /** Places the name of a message on its arrow, in front of the receiver, or in front of the cross of a loss. */
    private void placeMessage(Arrow arrow) {
        if (arrow.end() == End.OPEN) {
            return;
        }
        boolean isLost = arrow.end() == End.LOST;
        List<Text> lines = isLost ? Label.ofLoss(arrow.sent()) : Label.ofMessage(arrow.sent());
        int width = Label.width(lines);
        int height = lines.size() * TextSize.LINE;
        Line line = arrow.line();
        List<Box> places = new ArrayList<>();
        if (isLost) {
            places.add(Box.around(line.x2() - line.direction() * (width / 2 + 8), line.y2(), width, height));
        } else {
            int length = Math.max(Math.abs(line.x2() - line.x1()), line.y2() - line.y1());
            for (int at = 0; at < length; at += 3) {
                int x = line.x2() + (line.x1() - line.x2()) * at / length;
                int y = line.y2() + (line.y1() - line.y2()) * at / length;
                places.add(Box.around(x, y, width, height));
            }
            int middle = line.x2() - line.direction() * layout.pitch() / 2;
            places.sort(Comparator.comparingInt(place -> Math.abs(place.left() + place.right() - 2 * middle)));
        }
        Box place = choose(places, arrow.until(), line);
        add(new Label(arrow.step(), place, "middle", lines));
    }

    private void add(Label label) {
        labels.add(label);
        taken.add(label.box());
    }

    /** Returns the free place that the fewest arrows cross; among equals, the first one. */
    private Box choose(List<Box> places, int step, @Nullable Line own) {
        Box best = null;
        long fewest = Long.MAX_VALUE;
        for (Box place : places) {
            if (isFree(place)) {
                long crossings = arrows.stream()
                        .filter(arrow -> !arrow.line().equals(own) && place.isCrossedBy(arrow.line()))
                        .count();
                if (crossings < fewest) {
                    best = place;
                    fewest = crossings;
                }
            }
        }
        if (best == null) {
            crowded.add(step);
            return places.get(0);
        }
        return best;
    }

    private boolean isFree(Box place) {
        for (int node = 0; node < trace.nodes().size(); node++) {
            int x = layout.x(node);
            if (place.left() < x + Layout.BESIDE && place.right() > x - Layout.BESIDE) {
                return false;
            }
        }
        return taken.stream().noneMatch(place::overlaps);
    }
}
