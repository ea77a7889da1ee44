package synod.service.work;

/**
 * Counts work in steps. One step is about the time to list the name of one child, some 20 ns.
 *
 * <p>Each loop over something that clients can make large adds its steps while it runs. So the budget of a turn sees the work whichever
 * input has caused it, and a long step can show that the server is alive.
 */
public final class WorkMeter {
    /** The steps to find a znode or a watch by a short path. */
    public static final int LOOKUP = 16;

    /** The steps to check and list the whole path of a descendant. */
    public static final int DESCENDANT = 4;

    /** The steps to create, change or delete a znode. */
    public static final int CHANGE = 48;

    /** The number of bytes that one step hashes or sends. */
    public static final int BYTES_PER_STEP = 16;

    /** The budget of one turn, about 5 ms. */
    public static final int TURN = 1 << 18;

    /** A turn reports a long step each time that it has used this many budgets. */
    public static final int LONG_STEP_TURNS = 4;

    /** The number of the largest small requests that fill a turn. */
    private static final int SMALL_PER_TURN = 256;

    /** A turn reports at most this often, for about half a minute. A server that needs longer should lose its role. */
    private static final int MAX_REPORTS = 1_500;

    private long steps;
    private long turnBegin;
    private long budget = TURN;
    private long nextReport = LONG_STEP_TURNS * budget;
    private Runnable longStep = () -> {};

    /** Counts steps. */
    public void add(long more) {
        steps += more;
        if (steps >= nextReport) {
            long interval = LONG_STEP_TURNS * budget;
            nextReport = ofTurn() < MAX_REPORTS * interval ? steps + interval : Long.MAX_VALUE;
            longStep.run();
        }
    }

    /** Counts steps, and those for a path or for data of this length. */
    public void add(int more, int bytes) {
        add(more + bytes / BYTES_PER_STEP);
    }

    /** Returns the steps of all turns. */
    public long steps() {
        return steps;
    }

    /** Returns the steps of the present turn. */
    public long ofTurn() {
        return steps - turnBegin;
    }

    /** Returns true if the present turn has used its budget. */
    public boolean isSpent() {
        return ofTurn() >= budget;
    }

    /** Returns the steps of the largest request that a turn takes although it has no budget left. */
    public long smallSteps() {
        return budget / SMALL_PER_TURN;
    }

    /** Lowers the budget of a turn to the work of this many small reads with their sockets, so that simulations reach it. */
    public void limitTurns(int reads) {
        budget = Math.min(TURN, 4L * LOOKUP * reads);
    }

    /** Gives the next turn its budget. */
    public void endTurn() {
        turnBegin = steps;
        nextReport = steps + LONG_STEP_TURNS * budget;
    }

    /** Registers the receiver of long steps. It runs in the middle of a change, so it must not use the state. */
    public void onLongStep(Runnable receiver) {
        longStep = receiver;
    }
}
