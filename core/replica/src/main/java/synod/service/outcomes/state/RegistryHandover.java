package synod.service.outcomes.state;

import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;

/**
 * The outcome registry, as a planned switch moves it from a source to its mirror. The copy has no open epochs, so no ensemble can
 * decide further transactions of the source. The successor has all its decisions, and may presume an abort for the rest.
 */
public interface RegistryHandover {
    /** Returns the reason why the registry of this source cannot move now, or null. */
    @Nullable
    String obstacle();

    /**
     * Returns the copy for a successor; empty if the registry was never used. The ensemble must take no writes.
     *
     * @param ensemble the id of this ensemble
     */
    Bytes copy(long ensemble);

    /** Returns the reason why this ensemble cannot take a copy, or null. */
    @Nullable
    String check(Bytes copy);

    /**
     * Replaces the registry by a copy that {@link #check} has accepted.
     *
     * @param ensemble the id of this ensemble
     * @param coin random bits for the new origins
     */
    void adopt(Bytes copy, long ensemble, long coin);

    /** Presumes no abort for earlier transactions any more, because another ensemble may have continued them. */
    void disown(long coin);
}
