package synod.replica.identity.links;

import org.jspecify.annotations.Nullable;
import synod.kernel.FeatureLevel;
import synod.kernel.HostPort;
import synod.kernel.LevelRange;
import synod.replica.wire.peer.PeerMessage;

/** State of the connection to one peer. */
final class PeerLink {
    /** Null for a server that is no member, and that this one is not adding. */
    @Nullable
    HostPort address;

    /** True if {@link #address} is only that of a request to add the peer. */
    boolean isJoining;

    /**
     * The address in the file at the start, which is dialled too, because the members may have missed an edit. After a connection, only the
     * server that has dialled it there keeps the address, until the members have it.
     */
    @Nullable
    HostPort listed;

    /** The address in the file, for a voter there that is no member. */
    @Nullable
    HostPort sought;

    /** True if a command has removed the server at {@link #sought}. */
    boolean isSoughtRemoved;

    /** True if the last attempt to connect went to the address of a removed server. */
    boolean dialsRemoved;

    /** The address of the last attempt to connect. */
    @Nullable
    HostPort dialled;

    /** True if the last attempt to connect went to {@link #address}. */
    boolean hasTriedAddress;

    /** True if the next hello names the address of its connection, see {@code PeerAdmission.listenerIn}. */
    boolean namesSource;

    @Nullable
    PeerChannel connection;

    /** The feature levels that the peer supported when it connected last. */
    LevelRange supported = FeatureLevel.SUPPORTED;

    /** The ports that the peer has announced on its last connection. */
    PeerMessage.@Nullable Ports ports;

    final RedialDelay delay = new RedialDelay();
    final MemberAddress place = new MemberAddress();

    /** The attempt to connect that waits for the end of its pause. */
    @Nullable
    Runnable planned;

    /** The reason why the last handshake has failed, as the rest of a sentence about the peer; null if it has not. */
    @Nullable
    String refusal;

    /** True if the reason of {@link #refusal} is too old a release. */
    boolean isTooOld;

    /** True during an attempt to connect, and during the pause before it. */
    boolean isDialling;

    /** True if the present connection began without an address for the peer, and has not been compared with one since. */
    boolean isUnplaced;

    /** The address with which the present connection was compared. */
    @Nullable
    HostPort placedAt;

    /** The time since which the peer names a start that this server lacks; {@link Long#MAX_VALUE} if it does not. */
    long contradictsSince = Long.MAX_VALUE;

    long openSince;
    long incarnation;

    PeerLink(@Nullable HostPort address) {
        this.address = address;
    }

    /** Returns true if the peer itself is connected. It displaces an unverified process. */
    boolean isTaken() {
        return connection != null && !connection.isUnverified();
    }

    /** Returns true if the link is taken, and this server has not begun to close its connection. */
    boolean isOpen() {
        return isTaken() && connection != null && connection.isOpen();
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
