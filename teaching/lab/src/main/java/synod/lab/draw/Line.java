package synod.lab.draw;

/** A straight line of the picture. Time goes down, so {@code y1} is smaller than {@code y2}. */
record Line(int x1, int y1, int x2, int y2) {
    Line {
        if (y1 >= y2) {
            throw new IllegalArgumentException("a line must go down: from " + y1 + " to " + y2);
        }
    }

    /** Returns where the line is at a height between its ends. */
    int xAt(int y) {
        return x1 + (x2 - x1) * (y - y1) / (y2 - y1);
    }

    /** Returns 1 if the line goes to the right, and -1 otherwise. */
    int direction() {
        return x2 > x1 ? 1 : -1;
    }
}
