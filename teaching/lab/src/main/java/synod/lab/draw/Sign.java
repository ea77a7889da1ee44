package synod.lab.draw;

import synod.lab.trace.Trace.Kind;

/** Draws the signs for events. The picture and its legend use the same ones. */
final class Sign {
    private Sign() {}

    /** Draws the sign of an event on the line of its process. Some events have only words. */
    static void event(Svg svg, Kind kind, int x, int y) {
        switch (kind) {
            case FORCED -> {
                svg.open("g", "class", "disk").text("title", "fsync");
                svg.empty("rect", "x", x - 5, "y", y - 4, "width", 10, "height", 9, "rx", 1);
                svg.empty("path", "d", "M" + (x - 2) + " " + (y - 4) + "v3h4v-3")
                        .close("g");
            }
            case CRASHED -> cross(svg, x, y, 7, "crash");
            case RESTARTED, RESUMED -> svg.empty("circle", "class", "back", "cx", x, "cy", y, "r", 6);
            case PAUSED -> svg.empty("path", "class", "crash", "d", "M" + (x - 4) + " " + (y - 6) + "v12m8 -12v12");
            case TIMER -> {
                svg.open("g", "class", "clock").empty("circle", "cx", x, "cy", y, "r", 6);
                svg.empty("path", "d", "M" + x + " " + (y - 4) + "v4h3").close("g");
            }
            default -> {
                // Described in words.
            }
        }
    }

    /** Draws the way of a message: a line, and at its end a head, a cross or nothing. */
    static void arrow(Svg svg, Arrow.End end, Line line) {
        svg.empty("line", "class", "arrow", "x1", line.x1(), "y1", line.y1(), "x2", line.x2(), "y2", line.y2());
        switch (end) {
            case ARRIVED, COPY -> head(svg, line);
            case LOST -> cross(svg, line.x2(), line.y2(), 4, "gone");
            case OPEN -> {
                // Nothing shows that it arrives.
            }
        }
    }

    private static void head(Svg svg, Line line) {
        double length = Math.hypot(line.x2() - line.x1(), line.y2() - line.y1());
        double dx = (line.x2() - line.x1()) / length;
        double dy = (line.y2() - line.y1()) / length;
        StringBuilder points = new StringBuilder(line.x2() + "," + line.y2());
        for (int side = -1; side <= 1; side += 2) {
            points.append(' ').append(tenth(line.x2() - 9 * dx + side * 4 * dy));
            points.append(',').append(tenth(line.y2() - 9 * dy - side * 4 * dx));
        }
        svg.empty("polygon", "class", "head", "points", points);
    }

    /** Writes a number with one decimal place, independent of the locale. */
    private static String tenth(double number) {
        long tenths = Math.round(number * 10);
        return (tenths < 0 ? "-" : "") + Math.abs(tenths) / 10 + "." + Math.abs(tenths) % 10;
    }

    private static void cross(Svg svg, int x, int y, int size, String look) {
        int side = 2 * size;
        String path = "M" + (x - size) + " " + (y - size) + "l" + side + " " + side + "m0 -" + side + "l-" + side + " "
                + side;
        svg.empty("path", "class", look, "d", path);
    }
}
