package synod.sim.host;

import synod.replica.port.RequestMemory;
import synod.replica.port.ThrottleSettings;

/**
 * The limits that a server applies around its node.
 *
 * @param requests the memory of the client port
 * @param throttle the throttle of the client port
 * @param journalBytes the growth of the journal during a snapshot, after which the journal waits for it
 */
public record HostLimits(RequestMemory.Sizes requests, ThrottleSettings throttle, long journalBytes) {
    /** Limits that no simulated client reaches. */
    public static final HostLimits WIDE =
            new HostLimits(RequestMemory.Sizes.of(64 << 20, 1 << 20), ThrottleSettings.none(), Long.MAX_VALUE);
}
