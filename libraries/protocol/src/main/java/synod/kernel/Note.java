package synod.kernel;

/** Report of a core to its host. Each protocol has its own sealed family of notes. */
public interface Note {
    /** Returns the line for the operator's log; {@link LogLine#NONE} for none. A note without its own text shows its fields. */
    default LogLine logLine() {
        return LogLine.info("{}", this);
    }
}
