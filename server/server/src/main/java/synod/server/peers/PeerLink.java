package synod.server.peers;

import io.netty.util.concurrent.ScheduledFuture;
import org.jspecify.annotations.Nullable;
import synod.kernel.FeatureLevel;
import synod.kernel.HostPort;
import synod.kernel.LevelRange;

/** State of the connection to one peer. */
final class PeerLink {
    /** Null for a server that is no member, and that this one is not adding. */
    @Nullable
    HostPort address;

    /** The address in the file at the start, until the first connection. The members may have missed an edit. */
    @Nullable
    HostPort listed;

    /** The address in the file, for a voter there that is no member. */
    @Nullable
    HostPort sought;

    /** True if the last attempt to connect went to {@link #address}. */
    boolean hasTriedAddress;

    /** True if the next greeting names the address of its connection, see {@code PeerLinks.listenerIn}. */
    boolean namesSource;

    @Nullable
    PeerConnection connection;

    /** The feature levels that the peer supported when it connected last. */
    LevelRange supported = FeatureLevel.SUPPORTED;

    final RedialDelay delay = new RedialDelay();
    final MemberPlace place = new MemberPlace();

    /** The last pause before an attempt to connect. */
    @Nullable
    ScheduledFuture<?> pause;

    /** True during an attempt to connect, and during the pause before it. */
    boolean isDialling;

    /** True if the present connection began without an address for the peer, and has not been compared with one since. */
    boolean isUnplaced;

    /** The address with which the present connection was compared. */
    @Nullable
    HostPort placedAt;

    long openSince;
    long incarnation;

    PeerLink(@Nullable HostPort address) {
        this.address = address;
    }

    /** Returns the process at the other end if it only stands in for the member, or null. */
    @Nullable
    Substitute substitute() {
        return connection == null ? null : connection.substitute();
    }

    /** Returns true if the peer itself is connected. It displaces a substitute. */
    boolean isTaken() {
        return connection != null && connection.substitute() == null;
    }

    /** Sets the address. A process that has left the members loses its proof if its number returns at another address. */
    void moveTo(@Nullable HostPort next) {
        if (address == null && next != null && placedAt != null && !placedAt.equals(next)) {
            isUnplaced = true;
            place.forget();
        }
        address = next;
    }

    boolean isUnused() {
        return address == null && sought == null && connection == null;
    }

    /** Returns the address for the next attempt to connect. Two different ones take turns. */
    @Nullable
    HostPort nextTarget() {
        if (address == null) {
            return sought;
        }
        hasTriedAddress = !hasTriedAddress || listed == null || listed.equals(address);
        if (hasTriedAddress) {
            place.onDialBegun();
        }
        return hasTriedAddress ? address : listed;
    }
}
