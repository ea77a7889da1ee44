package synod.lab.draw;

/** A rectangle of the picture. */
record Box(int left, int top, int right, int bottom) {
    /** Returns a box around a point. */
    static Box around(int x, int y, int width, int height) {
        return new Box(x - (width + 1) / 2, y - height / 2, x + (width + 1) / 2, y - height / 2 + height);
    }

    /** Returns the box with this much more room on its left and right. */
    Box widened(int by) {
        return new Box(left - by, top, right + by, bottom);
    }

    boolean overlaps(Box other) {
        return left < other.right && other.left < right && top < other.bottom && other.top < bottom;
    }

    boolean isCrossedBy(Line line) {
        int from = Math.max(top, line.y1());
        int to = Math.min(bottom, line.y2());
        if (from > to) {
            return false;
        }
        int one = line.xAt(from);
        int other = line.xAt(to);
        return Math.min(one, other) < right && Math.max(one, other) > left;
    }
}
