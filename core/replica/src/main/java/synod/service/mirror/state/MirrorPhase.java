package synod.service.mirror.state;

import java.util.List;

/**
 * The step of a mirror on its way to a promotion. The order is part of the format.
 *
 * <pre>
 * with the source:    FOLLOWING, COMPARING, PAUSING, FENCING, FINISHED
 * without the source: FOLLOWING, DRAINING, PROMOTED, FINISHED
 * </pre>
 */
public enum MirrorPhase {
    /** The mirror follows its source. */
    FOLLOWING,
    /** The mirror catches up, and compares all znodes with the source. */
    COMPARING,
    /** The source takes no writes for a few seconds, and the mirror applies the rest. */
    PAUSING,
    /** The mirror has asked the source to stay read-only. It must know the answer before it takes writes. */
    FENCING,
    /** The source is lost. All servers apply their relay logs. */
    DRAINING,
    /** The mirror takes writes. It fences the old source as soon as it can reach it. */
    PROMOTED,
    /** The mirror takes writes, and the old source is fenced. */
    FINISHED;

    static final List<MirrorPhase> ALL = List.of(values());

    /** Returns true if the ensemble takes writes to the mirrored paths. */
    public boolean isWritable() {
        return this == PROMOTED || this == FINISHED;
    }
}
