package synod.cli.status;

import java.util.List;

/**
 * The table that {@code synod top} shows.
 *
 * @param by clients, identities, paths, watches or sessions
 * @param order ops, bytes or writes
 * @param filter a text that the rows must contain
 * @param window the period in seconds
 * @param depth the number of segments after which paths are cut
 */
record TopQuery(String by, String order, String filter, int window, int depth) {
    static final List<String> TABLES = List.of("clients", "identities", "paths", "watches", "sessions");
    static final List<String> ORDERS = List.of("ops", "bytes", "writes");
    static final List<Integer> WINDOWS = List.of(10, 60, 600);
    static final int MAX_DEPTH = 99;

    /** Returns the query after a key; an equal one if the key has no meaning here. */
    TopQuery after(int key) {
        String table = TABLES.stream()
                .filter(name -> name.charAt(0) == key)
                .findFirst()
                .orElse(by);
        int deeper = hasPaths() && key == '+' ? depth + 1 : hasPaths() && key == '-' ? depth - 1 : depth;
        return new TopQuery(
                table,
                key == 'o' ? next(ORDERS, order) : order,
                filter,
                key == 't' ? next(WINDOWS, window) : window,
                Math.max(1, Math.min(MAX_DEPTH, deeper)));
    }

    private static <T> T next(List<T> all, T present) {
        return all.get((all.indexOf(present) + 1) % all.size());
    }

    TopQuery withFilter(String text) {
        return new TopQuery(by, order, text, window, depth);
    }

    boolean hasPaths() {
        return by.equals("paths") || by.equals("watches");
    }
}
