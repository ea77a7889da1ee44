package synod.kernel;

/**
 * Number of a server in its ensemble, as in its {@code myid} file.
 *
 * @param value 0 to {@link #MAX_VALUE}
 */
public record NodeId(int value) implements Comparable<NodeId> {
    /** Maximum number of a server. It fits into two bytes, and tables that are indexed by it stay small. */
    public static final int MAX_VALUE = 0xffff;

    /** Shared instances for low numbers, which nearly all servers have. */
    private static final NodeId[] LOW = new NodeId[256];

    static {
        for (int value = 0; value < LOW.length; value++) {
            LOW[value] = new NodeId(value);
        }
    }

    /** @throws IllegalArgumentException if {@code value} is out of range */
    public NodeId {
        if (value < 0 || value > MAX_VALUE) {
            throw new IllegalArgumentException("a server's number must be 0 to " + MAX_VALUE + ", not " + value);
        }
    }

    /**
     * Returns the id with this number. Allocates nothing for numbers below 256.
     *
     * @throws IllegalArgumentException if {@code value} is out of range
     */
    public static NodeId of(int value) {
        return value >= 0 && value < LOW.length ? LOW[value] : new NodeId(value);
    }

    @Override
    public int compareTo(NodeId other) {
        return Integer.compare(value, other.value);
    }

    @Override
    public String toString() {
        return "n" + value;
    }
}
