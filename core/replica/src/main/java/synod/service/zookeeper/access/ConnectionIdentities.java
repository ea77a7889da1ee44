package synod.service.zookeeper.access;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.tree.Identity;

/**
 * The identities of a connection's client.
 *
 * @param encoded the same list as {@link IdentityList#encode} returns it, for the client's requests
 */
public record ConnectionIdentities(List<Identity> identities, Bytes encoded) {
    private static ConnectionIdentities of(List<Identity> identities) {
        return new ConnectionIdentities(identities, IdentityList.encode(identities));
    }

    /** Returns a list with one more identity, or this one if it has it already. Returns null if there are too many. */
    @Nullable
    public ConnectionIdentities with(Identity identity) {
        if (identities.contains(identity)) {
            return this;
        }
        if (!IdentityList.hasRoom(identities)) {
            return null;
        }
        List<Identity> more = new ArrayList<>(identities);
        more.add(identity);
        return of(List.copyOf(more));
    }

    /** The identities of clients that are only known by their address. Clients from one address share one list. */
    public static final class ByAddress {
        private static final int CACHE = 256;

        private final @Nullable Bytes[] addresses = new @Nullable Bytes[CACHE];
        private final @Nullable ConnectionIdentities[] claims = new @Nullable ConnectionIdentities[CACHE];
        private final List<Identity> everybody;

        /** @param everybody further identities that every client has */
        public ByAddress(List<Identity> everybody) {
            this.everybody = everybody;
        }

        public ConnectionIdentities of(Bytes address) {
            int at = address.hashCode() & (CACHE - 1);
            ConnectionIdentities known = claims[at];
            if (known != null && address.equals(addresses[at])) {
                return known;
            }
            List<Identity> identities = new ArrayList<>(1 + everybody.size());
            identities.add(new Identity(Schemes.IP, address));
            identities.addAll(everybody);
            ConnectionIdentities made = ConnectionIdentities.of(List.copyOf(identities));
            addresses[at] = address;
            claims[at] = made;
            return made;
        }
    }
}
